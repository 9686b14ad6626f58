# Parallel regions: each may take a transition in the same tick, in order of declaration.
config: {name: regions-at-once}
automata:
  initial_state: both
  states:
    both:
      parallel: true
      states:
        left:
          initial: l1
          states: {l1: {code: 'print("l1")'}, l2: {code: 'print("l2")'}}
        right:
          initial: r1
          states: {r1: {code: 'print("r1")'}, r2: {code: 'print("r2")'}}
    end: {}
  transitions:
    right: {from: r1, to: r2, type: event, event: go}
    left: {from: l1, to: l2, type: event, event: go}
    left_back: {from: l2, to: l1, type: timed, after: 20ms}
    finish: {from: both, to: end, condition: done}
variables:
  go: {type: int, direction: input}
  done: {type: bool, direction: input}
