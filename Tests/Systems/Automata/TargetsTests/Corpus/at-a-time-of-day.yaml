# at: a time of the wall clock in strict; compat counts from entry.
config: {name: at-a-time-of-day}
automata:
  states: {a: {}, b: {}}
  transitions:
    alarm: {from: a, to: b, type: timed, timed: {mode: at, absolute_time_ms: 1700000000050}}
    relative: {from: a, to: b, type: timed, timed: {mode: at, at_ms: 200}, priority: 1}
    back: {from: b, to: a, type: timed, after: 30ms}
