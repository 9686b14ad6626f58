# Two regions try to exit the parallel state: the first one declared wins, and the other transition is dropped.
config: {name: regions-in-conflict}
automata:
  initial_state: both
  states:
    both:
      parallel: true
      on_exit: 'print("-both")'
      states:
        left:
          initial: l1
          states: {l1: {on_exit: 'print("-l1")'}}
        right:
          initial: r1
          states: {r1: {on_exit: 'print("-r1")'}}
    from_left: {}
    from_right: {}
  transitions:
    right: {from: r1, to: from_right, condition: go}
    left: {from: l1, to: from_left, condition: go}
    left_again: {from: from_left, to: both, type: timed, after: 20ms}
    right_again: {from: from_right, to: both, type: timed, after: 20ms}
variables:
  go: {type: bool, direction: input}
