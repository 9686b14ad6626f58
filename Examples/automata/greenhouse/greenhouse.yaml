version: 0.0.1
system:
  name: greenhouse
  tick: 1s
  automata:
    climate: {source: climate.yaml}
    light: {source: light.yaml}
    watering: {source: watering.yaml}
  wiring:
    - {from: light.out.target, to: climate.in.target}
