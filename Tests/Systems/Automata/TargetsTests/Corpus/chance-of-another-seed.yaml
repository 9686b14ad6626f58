# The same as `chance` with another seed, which gives another trace.
config: {name: chance-of-another-seed}
automata:
  states: {hub: {}, left: {}, right: {}}
  transitions:
    left: {from: hub, to: left, type: probabilistic, weight: 65}
    right: {from: hub, to: right, type: probabilistic, weight: 35}
    left_back: {from: left, to: hub, type: immediate}
    right_back: {from: right, to: hub, type: immediate}
