# The six comparison operators, each with values on both sides of the threshold.
config: {name: event-threshold-operators}
automata:
  states: {eq: {}, ne: {}, lt: {}, le: {}, gt: {}, ge: {}}
  transitions:
    eq: {from: eq, to: ne, type: event, event: {triggers: [{signal: x, trigger: threshold, threshold: {op: '==', value: 5}}]}}
    ne: {from: ne, to: lt, type: event, event: {triggers: [{signal: x, trigger: threshold, threshold: {op: '!=', value: 5}}]}}
    lt: {from: lt, to: le, type: event, event: {triggers: [{signal: x, trigger: threshold, threshold: {op: lt, value: 5}}]}}
    le: {from: le, to: gt, type: event, event: {triggers: [{signal: x, trigger: threshold, threshold: {op: le, value: 5}}]}}
    gt: {from: gt, to: ge, type: event, event: {triggers: [{signal: x, trigger: threshold, threshold: {operator: gt, value: 5}}]}}
    ge: {from: ge, to: eq, type: event, event: {triggers: [{signal: x, trigger: threshold, threshold: {operator: '>=', value: 5}}]}}
variables:
  x: {type: float, direction: input}
