# A delay of 0 is due immediately, in the first tick.
config: {name: after-zero}
automata:
  states: {a: {}, b: {}}
  transitions:
    go: {from: a, to: b, type: timed, timed: {after: 0s}}
    back: {from: b, to: a, type: timed, timed: {delay_ms: 1}}
