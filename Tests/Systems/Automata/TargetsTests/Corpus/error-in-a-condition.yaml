# The error policy also applies to conditions: here the run stops.
config: {name: error-in-a-condition}
automata:
  error_policy: stop
  states: {a: {}, b: {}}
  transitions:
    bad: {from: a, to: b, condition: x.y}
    good: {from: a, to: b, priority: 1}
    back: {from: b, to: a}
variables:
  x: {type: int, direction: input}
