# Several changes between two ticks count as one. The last value counts, and returning to the old value is a change.
config: {name: event-two-changes-in-a-tick}
automata:
  states: {a: {}}
  transitions:
    seen: {from: a, to: a, type: event, event: knob}
variables:
  knob: {type: int, direction: input}
