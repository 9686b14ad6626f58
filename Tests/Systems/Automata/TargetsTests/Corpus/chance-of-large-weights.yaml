# Weights above 655.35 are not truncated.
config: {name: chance-of-large-weights}
automata:
  states: {hub: {}, a: {}, b: {}}
  transitions:
    a: {from: hub, to: a, type: probabilistic, weight: 656}
    b: {from: hub, to: b, type: probabilistic, weight: 1}
    a_back: {from: a, to: hub}
    b_back: {from: b, to: hub}
