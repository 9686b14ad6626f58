# A timed transition may have an additional condition, which is evaluated once the timer is due.
config: {name: after-with-condition}
automata:
  states: {a: {}, b: {}}
  transitions:
    go: {from: a, to: b, type: timed, timed: {after: 30ms, condition: allowed}}
    back: {from: b, to: a, type: timed, delay_ms: 20, condition: not allowed}
variables:
  allowed: {type: bool, direction: input}
