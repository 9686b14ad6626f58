# A transition that loses a conflict between regions keeps its threshold, debounce and random draw for the next tick.
config: {name: regions-lose-nothing}
automata:
  initial_state: both
  states:
    both:
      parallel: true
      states:
        left:
          initial: l1
          states: {l1: {}, l2: {}}
        right:
          initial: r1
          states: {r1: {}}
    hot: {}
    calm: {}
    odd: {}
  transitions:
    over: {from: l1, to: l2, type: timed, after: 20ms}
    back: {from: l2, to: l1, type: timed, after: 20ms}
    heat:
      from: r1
      to: hot
      type: event
      event: {triggers: [{signal: temp, trigger: on_threshold, threshold: {op: ">", value: 50, one_shot: true}}]}
    settle: {from: r1, to: calm, type: event, event: {triggers: [level], debounce_ms: 20ms}}
    cool: {from: hot, to: both, type: timed, after: 15ms}
    again: {from: calm, to: both, type: timed, after: 15ms}
    even: {from: calm, to: odd, type: probabilistic, weight: 50, priority: 1}
    leave: {from: odd, to: both, type: timed, after: 15ms}
variables:
  temp: {type: double, direction: input}
  level: {type: int, direction: input}
