# Snapshots of nested states: active regions, history, timers of outer states.
config: {name: snapshot-of-regions}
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
    l12: {from: l1, to: l2, type: timed, after: 30ms}
    r12: {from: r1, to: r2, type: timed, after: 50ms}
    leave: {from: both, to: away, type: timed, after: 80ms}
    return: {from: away, to: both, type: timed, after: 20ms}
