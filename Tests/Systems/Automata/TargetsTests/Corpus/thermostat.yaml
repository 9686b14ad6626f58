# Hysteresis with a filter, a counter and a service interval.
config: {name: thermostat}
automata:
  initial_state: idle
  states:
    idle: {code: 'smooth = smooth + (temp - smooth) * 0.25'}
    heating:
      on_enter: 'starts = starts + 1 setOutput("heater", true)'
      code: 'smooth = smooth + (temp - smooth) * 0.25'
      on_exit: 'setOutput("heater", false)'
    service: {on_enter: 'log("warn", ("service after %d starts at %.2f"):format(starts, smooth))'}
  transitions:
    cold: {from: idle, to: heating, condition: smooth < 19}
    warm: {from: heating, to: idle, condition: smooth > 21}
    tired: {from: idle, to: service, condition: starts >= 3, priority: 1}
    serviced: {from: service, to: idle, type: timed, after: 500ms, body: 'starts = 0'}
variables:
  temp: {type: double, direction: input, default: 20}
  smooth: {type: double, default: 20}
  starts: {type: int}
  heater: {type: bool, direction: output}
