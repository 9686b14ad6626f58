# The body of the initial state runs in every tick, starting with the first one.
config: {name: body-from-the-first-tick}
automata:
  states:
    only: {on_enter: 'n = 100', code: 'n = n + 1'}
  transitions:
    never: {from: only, to: only, condition: 'false'}
variables:
  n: {type: int, direction: output}
