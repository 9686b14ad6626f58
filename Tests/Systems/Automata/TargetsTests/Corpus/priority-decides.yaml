# Lower priority numbers are evaluated first, whatever the order of declaration.
config: {name: priority-decides}
automata:
  states: {hub: {}, low: {}, middle: {}, high: {}}
  transitions:
    to_high: {from: hub, to: high, priority: 200}
    to_middle: {from: hub, to: middle, priority: 7, condition: allowed}
    to_low: {from: hub, to: low, priority: 3, condition: first}
    from_low: {from: low, to: hub}
    from_middle: {from: middle, to: hub}
    from_high: {from: high, to: hub}
variables:
  first: {type: bool, direction: input, default: true}
  allowed: {type: bool, direction: input, default: true}
