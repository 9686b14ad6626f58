# every keeps its period, independently of the tick length.
config: {name: every}
automata:
  states: {a: {on_enter: 'n = n + 1'}}
  transitions:
    beat: {from: a, to: a, type: timed, timed: {mode: every, after: 100ms}}
variables:
  n: {type: int}
