# Jitter shifts single deadlines, but not the period.
config: {name: every-with-jitter}
automata:
  states: {a: {}}
  transitions:
    beat: {from: a, to: a, type: timed, timed: {mode: periodic, after: 100ms, jitter_ms: 30ms}}
