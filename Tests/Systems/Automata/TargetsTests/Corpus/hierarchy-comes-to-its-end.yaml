# A configuration without outgoing transitions is terminal.
config: {name: hierarchy-comes-to-its-end}
automata:
  initial_state: outer
  states:
    outer:
      initial: a
      states: {a: {}, b: {code: 'print("never")'}}
  transitions:
    ab: {from: a, to: b, type: timed, after: 20ms}
