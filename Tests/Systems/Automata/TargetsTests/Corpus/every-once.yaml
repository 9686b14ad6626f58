# repeat_count 1: fires once.
config: {name: every-once}
automata:
  states: {a: {}}
  transitions:
    beat: {from: a, to: a, type: timed, timed: {mode: every, after: 20ms, repeat_count: 1}}
