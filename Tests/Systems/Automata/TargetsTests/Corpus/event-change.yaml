# on_change, in its short form: any new value triggers, the same value does not.
config: {name: event-change}
automata:
  states: {a: {}, b: {}}
  transitions:
    ab: {from: a, to: b, type: event, event: knob}
    ba: {from: b, to: a, type: signal, event: {triggers: [knob]}}
variables:
  knob: {type: int, direction: input, default: 3}
