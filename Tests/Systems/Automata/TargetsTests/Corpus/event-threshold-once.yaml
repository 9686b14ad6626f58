# one_shot: triggers once per crossing, and again only after the value has returned. Compat ignores it.
config: {name: event-threshold-once}
automata:
  states: {a: {}}
  transitions:
    alarm:
      from: a
      to: a
      type: event
      event: {triggers: [{signal: level, trigger: on_threshold, threshold: {op: gt, value: 10, one_shot: true}}]}
variables:
  level: {type: int, direction: input}
