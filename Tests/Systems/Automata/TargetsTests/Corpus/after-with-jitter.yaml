# jitter_ms varies the deadline uniformly in both directions, with its own random stream. Compat: never after the delay.
config: {name: after-with-jitter}
automata:
  states: {a: {}}
  transitions:
    again: {from: a, to: a, type: timed, timed: {after: 100ms, jitter_ms: 40ms}}
