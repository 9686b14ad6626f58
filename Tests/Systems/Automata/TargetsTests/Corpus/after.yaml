# after: due at entry plus delay, taken in the first tick from then on.
config: {name: after}
automata:
  states: {a: {}, b: {}}
  transitions:
    go: {from: a, to: b, type: timed, timed: {mode: after, delay_ms: 100}}
    back: {from: b, to: a, type: timer, timed: {after: 0.25s}}
