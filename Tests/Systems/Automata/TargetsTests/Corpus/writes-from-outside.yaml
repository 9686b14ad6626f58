# Inputs and variables set from outside are converted, or refused with a reason and without effect.
config: {name: writes-from-outside}
automata:
  states: {a: {code: 'sum = i + v'}}
  transitions:
    end: {from: a, to: a, condition: 'false'}
variables:
  i: {type: int, direction: input}
  o: {type: int, direction: output}
  v: {type: double}
  s: {type: string, direction: input}
  sum: {type: double}
