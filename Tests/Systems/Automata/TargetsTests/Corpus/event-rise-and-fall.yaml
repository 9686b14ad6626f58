# on_rise and on_fall of a boolean.
config: {name: event-rise-and-fall}
automata:
  states: {dark: {}, light: {}}
  transitions:
    on: {from: dark, to: light, type: event, event: {triggers: [{signal: lamp, trigger: on_rise}]}}
    off: {from: light, to: dark, type: event, event: {triggers: [{signal: lamp, trigger: on_fall, signal_type: input}]}}
variables:
  lamp: {type: bool, direction: input}
