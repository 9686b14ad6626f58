# In compat, a running timer blocks the evaluation of transitions with lower priority; in strict it does not.
config: {name: timer-blocks-in-compat}
automata:
  states: {a: {}, b: {}}
  transitions:
    beat: {from: a, to: a, type: timed, timed: {mode: every, after: 50ms}}
    leave: {from: a, to: b, condition: 'true', priority: 1}
    back: {from: b, to: a, type: timed, after: 30ms}
