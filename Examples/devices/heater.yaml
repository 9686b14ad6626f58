# A thermostat that reads the sensor of its device and switches a relay at pin 12. It needs no daemon once it is loaded.
apiVersion: aether/v1
kind: Automaton
metadata: {name: heater}
spec:
  device: {label: site=a}
  io:
    - {variable: temp, sensor: temperature, every: 10s}
    - {variable: heating, pin: 12, activeLow: true}
  source:
    version: 0.0.1
    config: {name: heater}
    automata:
      states:
        Idle: {on_enter: heating = false}
        Heating: {on_enter: heating = true}
      transitions:
        cold: {from: Idle, to: Heating, condition: temp < target - 0.5}
        warm: {from: Heating, to: Idle, condition: temp > target + 0.5}
    variables:
      temp: {type: double, direction: input, default: 99, silent_after: 5m}
      target: {type: double, direction: input, default: 20}
      heating: {type: bool, direction: output, safe: false}
