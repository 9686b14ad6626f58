# Immediate transitions have no special precedence: a classic one with a lower priority number is taken first.
config: {name: immediate-has-no-rank}
automata:
  states: {a: {}, b: {}, c: {}}
  transitions:
    now: {from: a, to: b, type: immediate, priority: 1}
    classic: {from: a, to: c, condition: open}
    b_a: {from: b, to: a}
    c_a: {from: c, to: a}
variables:
  open: {type: bool, direction: input}
