version: 0.0.1
config: {name: frail}
automata:
  error_policy: stop
  states: {Count: {code: "count = count + 1 text = '<' .. count assert(heard > 0 or count < 150)"}}
  transitions:
    again: {from: Count, to: Count, type: event, event: ring}
variables:
  heard: {type: int, direction: input, default: 0}
  word: {type: string, direction: input}
  count: {type: int, direction: output}
  text: {type: string, direction: output}
