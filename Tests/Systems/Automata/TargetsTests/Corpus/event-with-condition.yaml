# An event may have an additional condition, which must be true in the tick of the event.
config: {name: event-with-condition}
automata:
  states: {a: {}, b: {}}
  transitions:
    go: {from: a, to: b, type: event, event: {triggers: [go], condition: armed and go > 1}}
    back: {from: b, to: a}
variables:
  go: {type: int, direction: input}
  armed: {type: bool, direction: input}
