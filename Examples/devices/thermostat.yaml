apiVersion: aether/v1
kind: Automaton
metadata: {name: thermostat}
spec:
  device: {name: heater-1}
  io:
    - {variable: temp, sensor: temperature, chip: bme280, every: 2s}
    - {variable: heating, pin: 15}
  source:
    config: {name: thermostat}
    automata:
      states:
        Idle: {on_enter: heating = false}
        Heating: {on_enter: heating = true}
      transitions:
        cold: {from: Idle, to: Heating, condition: temp < target - 0.5}
        warm: {from: Heating, to: Idle, condition: temp > target + 0.5}
    variables:
      temp: {type: double, direction: input, default: 99, silent_after: 10s}
      target: {type: double, direction: input, default: 20}
      heating: {type: bool, direction: output, safe: false}
---
apiVersion: aether/v1
kind: Wire
metadata: {name: heating}
spec:
  from: {automaton: thermostat/heating}
  to: {mqtt: {broker: "mqtt://localhost", topic: home/heating, homeAssistant: {deviceClass: heat}}}
  allowLocal: true
