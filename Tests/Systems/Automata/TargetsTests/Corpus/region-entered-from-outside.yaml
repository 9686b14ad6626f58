# A transition into one region enters the other regions at their initial states.
config: {name: region-entered-from-outside}
automata:
  initial_state: out
  states:
    out: {}
    both:
      parallel: true
      states:
        left:
          initial: l1
          states: {l1: {}, l2: {on_enter: 'print("+l2")'}}
        right:
          initial: r1
          states: {r1: {on_enter: 'print("+r1")'}, r2: {}}
  transitions:
    into: {from: out, to: l2}
    within: {from: r1, to: r2, type: timed, after: 20ms}
    leave: {from: r2, to: out}
