# A timer of an outer state keeps running while inner states change.
config: {name: timers-of-outer-states}
automata:
  initial_state: session
  states:
    session:
      initial: a
      states: {a: {}, b: {}}
    expired: {}
  transitions:
    expire: {from: session, to: expired, type: timed, after: 100ms}
    ab: {from: a, to: b, type: timed, after: 15ms}
    ba: {from: b, to: a, type: timed, after: 15ms}
    again: {from: expired, to: session, type: timed, after: 50ms}
