# Probabilistic transitions by weight, with a random stream derived from the seed.
config: {name: chance}
automata:
  states: {hub: {}, left: {on_enter: 'lefts = lefts + 1'}, right: {on_enter: 'rights = rights + 1'}}
  transitions:
    left: {from: hub, to: left, type: probabilistic, weight: 65}
    right: {from: hub, to: right, type: random, probabilistic: {weight: 35}}
    left_back: {from: left, to: hub, type: immediate}
    right_back: {from: right, to: hub, type: immediate}
variables:
  lefts: {type: int}
  rights: {type: int}
