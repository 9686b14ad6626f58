# The clock of the automaton jumps, runs fast and freezes.
config: {name: faults-of-the-clock}
automata:
  states: {a: {on_enter: 'print(now())'}}
  transitions:
    beat: {from: a, to: a, type: timed, timed: {mode: every, after: 50ms}}
