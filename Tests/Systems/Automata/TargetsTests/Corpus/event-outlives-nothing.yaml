# A change that no transition has consumed expires after its tick.
config: {name: event-outlives-nothing}
automata:
  states: {a: {}, b: {}, c: {}}
  transitions:
    ab: {from: a, to: b, type: timed, after: 20ms}
    bc: {from: b, to: c, type: event, event: x}
    ca: {from: c, to: a}
variables:
  x: {type: int, direction: input}
