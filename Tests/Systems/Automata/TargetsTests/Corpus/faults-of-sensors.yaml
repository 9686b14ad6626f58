# Sensor faults: offset, scale, noise, stuck and replaced values.
config: {name: faults-of-sensors}
automata:
  states: {normal: {code: 'mean = mean + (t - mean) / 4'}, alarm: {}}
  transitions:
    hot: {from: normal, to: alarm, condition: t > 50}
    cool: {from: alarm, to: normal, condition: t < 45}
variables:
  t: {type: double, direction: input, default: 20}
  pressed: {type: bool, direction: input}
  count: {type: int, direction: input}
  mean: {type: double, default: 20}
