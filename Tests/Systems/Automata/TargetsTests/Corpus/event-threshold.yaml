# on_threshold: triggers at a change to a value beyond the threshold, and in the first tick after entry.
config: {name: event-threshold}
automata:
  states: {normal: {}, hot: {}}
  transitions:
    heat: {from: normal, to: hot, type: event, event: {triggers: [{signal: t, trigger: on_threshold, threshold: {op: '>', value: 30}}]}}
    again: {from: hot, to: hot, type: event, event: {triggers: [{signal: t, trigger: on_threshold, threshold: {op: '>=', value: 40}}]}}
    cool: {from: hot, to: normal, type: event, event: {triggers: [{signal: t, trigger: on_threshold, threshold: {op: '<', value: 25}}]}}
variables:
  t: {type: double, direction: input, default: 20}
