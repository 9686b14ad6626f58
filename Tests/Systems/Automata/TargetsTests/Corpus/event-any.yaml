# Without require_all, any signal is sufficient; an empty list triggers only with require_all.
config: {name: event-any}
automata:
  states: {a: {}, b: {}, c: {}}
  transitions:
    any: {from: a, to: b, type: event, event: {triggers: [x, y]}}
    none: {from: b, to: a, type: event, event: {triggers: []}}
    all_of_none: {from: b, to: c, type: event, event: {triggers: [], require_all: true}, priority: 1}
    back: {from: c, to: a}
variables:
  x: {type: int, direction: input}
  y: {type: int, direction: input}
