# A fault schedule drops, delays and duplicates inputs; the trace records the faults.
config: {name: faults-of-messages}
automata:
  states: {a: {code: 'seen = seen .. x .. " "'}}
  transitions:
    change: {from: a, to: a, type: event, event: x}
variables:
  x: {type: int, direction: input}
  y: {type: double, direction: input}
  seen: {type: string}
