# An event without a variable is visible in the next tick only.
config: {name: event-raised}
automata:
  states: {a: {}, b: {}}
  transitions:
    alarm: {from: a, to: b, type: event, event: alarm}
    clear: {from: b, to: a, type: event, event: {triggers: [clear, {signal: quiet, trigger: on_rise}]}}
variables:
  quiet: {type: bool, direction: input}
