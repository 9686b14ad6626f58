config: {name: pump}
automata:
  initial_state: off
  states:
    "off": {code: pressure = pressure * 0.75}
    "on": {code: pressure = pressure + (100 - pressure) / 4}
  transitions:
    start: {from: "off", to: "on", type: event, event: {triggers: [{signal: open, trigger: on_rise}]}}
    stop: {from: "on", to: "off", type: event, event: {triggers: [{signal: open, trigger: on_fall}]}}
black_box:
  ports:
    open: {direction: input, type: bool}
    pressure: {direction: output, type: double}
variables:
  open: {type: bool, direction: input}
  pressure: {type: double, direction: output}
