# Calls that are not allowed in the current state are refused and have no effect.
config: {name: calls-that-are-refused}
automata:
  states: {a: {}}
  transitions:
    end: {from: a, to: a, condition: 'false'}
