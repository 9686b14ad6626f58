# If all weights are 0, the first declared transition is taken.
config: {name: chance-of-nothing}
automata:
  states: {hub: {}, a: {}, b: {}}
  transitions:
    b: {from: hub, to: b, type: probabilistic, weight: 0}
    a: {from: hub, to: a, type: probabilistic, weight: 0}
    a_back: {from: a, to: hub}
    b_back: {from: b, to: hub}
