# Missed periods are skipped; later deadlines do not shift.
config: {name: every-missed}
automata:
  states: {a: {}}
  transitions:
    beat: {from: a, to: a, type: timed, timed: {mode: every, after: 100ms}}
