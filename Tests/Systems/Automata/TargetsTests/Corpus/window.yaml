# window: from its start to its end after entry, never later.
config: {name: window}
automata:
  states: {a: {}, b: {}, missed: {}}
  transitions:
    in_time: {from: a, to: b, type: timed, timed: {mode: window, delay_ms: 30, window_end_ms: 60, condition: press}}
    too_late: {from: a, to: missed, type: timed, after: 100ms}
    b_a: {from: b, to: a}
    missed_a: {from: missed, to: a}
variables:
  press: {type: bool, direction: input}
