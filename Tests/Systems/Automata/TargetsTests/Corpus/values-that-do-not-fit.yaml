# A global that cannot be converted to the variable's type is an error; the variable keeps its value.
config: {name: values-that-do-not-fit}
automata:
  states:
    a:
      code: |
        i = 3000000000
    b:
      code: |
        s = {}
    c:
      code: |
        i = "many"
        d = 7
    d:
      code: |
        i = i + 1
  transitions:
    ab: {from: a, to: b, type: timed, after: 20ms}
    bc: {from: b, to: c, type: timed, after: 20ms}
    cd: {from: c, to: d, type: timed, after: 20ms}
    end: {from: d, to: d, condition: 'false'}
variables:
  i: {type: int, default: 5}
  d: {type: double}
  s: {type: string, default: kept}
