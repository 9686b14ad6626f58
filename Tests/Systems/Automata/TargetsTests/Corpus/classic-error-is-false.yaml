# A condition with an error is false; each error is counted, and the automaton continues.
config: {name: classic-error-is-false}
automata:
  states: {a: {}, b: {}}
  transitions:
    never: {from: a, to: b, condition: value("nothing") > 1}
    strange: {from: a, to: b, condition: missing.field == 1, priority: 1}
    later: {from: a, to: b, type: timed, after: 30ms, priority: 2}
    back: {from: b, to: a}
