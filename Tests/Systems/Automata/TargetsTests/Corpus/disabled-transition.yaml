# A disabled transition is ignored; a state with no other transitions is terminal.
config: {name: disabled-transition}
automata:
  states: {a: {}, b: {}}
  transitions:
    off: {from: a, to: a, enabled: false}
    go: {from: a, to: b, type: timed, after: 20ms}
    back: {from: b, to: a, enabled: false}
