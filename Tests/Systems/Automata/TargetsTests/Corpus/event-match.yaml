# on_match compares texts; in strict, * matches any bytes and ? exactly one.
config: {name: event-match}
automata:
  states: {a: {}, b: {}, c: {}}
  transitions:
    exact: {from: a, to: b, type: event, event: {triggers: [{signal: word, trigger: on_match, pattern: open}]}}
    wild: {from: b, to: c, type: event, event: {triggers: [{signal: word, trigger: on_match, pattern: 'sh?t*now'}]}}
    literal: {from: b, to: a, type: event, event: {triggers: [{signal: word, trigger: match, pattern: '*'}]}, priority: 1}
    back: {from: c, to: a}
variables:
  word: {type: string, direction: input}
