# If any candidate has a weight other than 1, the choice is random.
config: {name: chance-among-classics}
automata:
  states: {hub: {}, a: {}, b: {}}
  transitions:
    a: {from: hub, to: a, condition: 'true', weight: 3}
    b: {from: hub, to: b, condition: open}
    a_back: {from: a, to: hub}
    b_back: {from: b, to: hub}
variables:
  open: {type: bool, direction: input}
