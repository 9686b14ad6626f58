# Transitions of inner states take precedence over those of outer states.
config: {name: inner-transitions-come-first}
automata:
  initial_state: outer
  states:
    outer:
      initial: one
      states: {one: {}, two: {}}
    other: {}
  transitions:
    leave: {from: outer, to: other, condition: x > 0}
    step: {from: one, to: two, condition: x > 0}
    back: {from: other, to: outer}
variables:
  x: {type: int, direction: input}
