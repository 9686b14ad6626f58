# blocking: enables the same behaviour in strict.
config: {name: timer-blocks-on-demand}
automata:
  states: {a: {}, b: {}}
  transitions:
    beat: {from: a, to: a, type: timed, timed: {mode: after, after: 50ms, blocking: true}}
    leave: {from: a, to: b, condition: 'true', priority: 1}
    back: {from: b, to: a}
