# No time passes while paused: in strict, every timer continues where it stopped. Compat forgets the time since entry.
config: {name: pause-stops-clocks}
automata:
  states: {a: {}, b: {}, c: {}}
  transitions:
    after: {from: a, to: b, type: timed, after: 100ms}
    window: {from: b, to: c, type: timed, timed: {mode: window, delay_ms: 50, window_end_ms: 80}}
    too_late: {from: b, to: a, type: timed, after: 200ms, priority: 1}
    every: {from: c, to: c, type: timed, timed: {mode: every, after: 100ms}}
