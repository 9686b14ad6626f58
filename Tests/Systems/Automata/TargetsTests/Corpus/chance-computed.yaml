# Computed weights are clamped to 0...100; after an error, the declared weight is used.
config: {name: chance-computed}
automata:
  states: {hub: {}, a: {}, b: {}, c: {}}
  transitions:
    a: {from: hub, to: a, type: probabilistic, probabilistic: {weight_expression: bias}}
    b: {from: hub, to: b, type: probabilistic, probabilistic: {weight_expression: 1 - bias}}
    c: {from: hub, to: c, type: probabilistic, probabilistic: {weight: 0.01, weight_expression: nothing.at.all}}
    a_back: {from: a, to: hub}
    b_back: {from: b, to: hub}
    c_back: {from: c, to: hub}
variables:
  bias: {type: double, direction: input, default: 0.9}
