# Single precision: rounded when stored, visible to scripts as a double.
config: {name: values-of-float32}
automata:
  states:
    a: {code: 'f = f + 0.1 print(f, f == 0.1, ("%.17g"):format(f))'}
  transitions:
    end: {from: a, to: a, condition: f > 0.75}
variables:
  f: {type: float32, direction: output}
