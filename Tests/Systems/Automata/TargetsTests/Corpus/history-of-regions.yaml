# Deep history of a parallel state restores every region.
config: {name: history-of-regions}
automata:
  initial_state: both
  states:
    both:
      parallel: true
      history: deep
      states:
        left:
          initial: l1
          states: {l1: {}, l2: {}}
        right:
          initial: r1
          states: {r1: {}, r2: {}}
    away: {}
  transitions:
    left: {from: l1, to: l2, condition: a}
    right: {from: r1, to: r2, condition: b}
    leave: {from: both, to: away, condition: out}
    return: {from: away, to: both, condition: not out}
variables:
  a: {type: bool, direction: input}
  b: {type: bool, direction: input}
  out: {type: bool, direction: input}
