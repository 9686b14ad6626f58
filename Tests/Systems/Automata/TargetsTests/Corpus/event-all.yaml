# require_all: every signal must trigger in the same tick.
config: {name: event-all}
automata:
  states: {a: {}, b: {}}
  transitions:
    both: {from: a, to: b, type: event, event: {triggers: [x, {signal: y, trigger: on_rise}], require_all: true}}
    back: {from: b, to: a}
variables:
  x: {type: int, direction: input}
  y: {type: bool, direction: input}
