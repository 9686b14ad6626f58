# debounce_ms: the signal must be stable for this time. Compat takes the first change.
config: {name: event-debounce}
automata:
  states: {a: {}, b: {}}
  transitions:
    pressed: {from: a, to: b, type: event, event: {triggers: [{signal: key, trigger: on_rise}], debounce_ms: 30}}
    released: {from: b, to: a, type: event, event: {triggers: [{signal: key, trigger: on_fall}]}}
variables:
  key: {type: bool, direction: input}
