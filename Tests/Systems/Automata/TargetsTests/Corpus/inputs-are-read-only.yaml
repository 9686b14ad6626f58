# Assigning an input in a script has no effect; setVal of an input is an error.
config: {name: inputs-are-read-only}
automata:
  states:
    a:
      code: |
        i = i + 100
        seen = i
        i = nil
        setVal("i", 5)
  transitions:
    end: {from: a, to: a, condition: i > 50}
variables:
  i: {type: int, direction: input, default: 1}
  seen: {type: int}
