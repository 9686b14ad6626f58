# min_weight is the lower limit of computed weights, in strict.
config: {name: chance-at-least}
automata:
  states: {hub: {}, rare: {}, common: {}}
  transitions:
    rare: {from: hub, to: rare, type: probabilistic, probabilistic: {weight_expression: '0', min_weight: 0.5}}
    common: {from: hub, to: common, type: probabilistic, weight: 0.5}
    rare_back: {from: rare, to: hub}
    common_back: {from: common, to: hub}
