# A timeout is only taken if no probabilistic candidate has the same priority.
config: {name: chance-with-a-timeout}
automata:
  states: {hub: {}, a: {}, b: {}, late: {}}
  transitions:
    late: {from: hub, to: late, type: timed, timed: {mode: timeout, after: 30ms}}
    a: {from: hub, to: a, condition: n > 0, weight: 2}
    b: {from: hub, to: b, condition: n > 0, weight: 1}
    a_back: {from: a, to: hub}
    b_back: {from: b, to: hub}
    late_back: {from: late, to: hub}
variables:
  n: {type: int, direction: input}
