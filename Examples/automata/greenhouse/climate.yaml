version: 0.0.1
config:
  name: climate
  description: Heats when it is colder than the target, and opens the vent when it is hot.

automata:
  states:
    Idle: {}
    Heating: {on_enter: heater = true heatings = heatings + 1, on_exit: heater = false}
    Venting: {on_enter: vent = true, on_exit: vent = false}
  transitions:
    cold:
      from: [Idle, Venting]
      to: Heating
      type: event
      event: {triggers: [{signal: temp, trigger: on_write}], condition: temp < target - 1}
    hot:
      from: [Idle, Heating]
      to: Venting
      priority: 1
      type: event
      event: {triggers: [{signal: temp, trigger: on_write}], condition: temp > 28}
    warm:
      from: Heating
      to: Idle
      priority: 2
      type: event
      event: {triggers: [{signal: temp, trigger: on_write}], condition: temp > target + 1}
    mild:
      from: Venting
      to: Idle
      priority: 2
      type: event
      event: {triggers: [{signal: temp, trigger: on_write}], condition: temp < 25}
    lost:
      from: [Idle, Heating, Venting]
      internal: true
      type: event
      event: {triggers: [{signal: temp, trigger: on_silence}]}
      body: log('warn', 'the thermometer is silent')

variables:
  temp: {type: double, direction: input, silent_after: 45m, description: air temperature in °C}
  target: {type: double, direction: input, default: 12}
  heater: {type: bool, direction: output, safe: false}
  vent: {type: bool, direction: output, safe: false}
  alarm: {type: bool, direction: output, safe: true}
  heatings: {type: int, direction: output}
