# repeat_count limits the number of firings until the state is entered from another one. Compat supports only 1.
config: {name: every-counted}
automata:
  states: {a: {}, b: {}}
  transitions:
    beat: {from: a, to: a, type: timed, timed: {mode: every, after: 20ms, repeat_count: 3}}
    leave: {from: a, to: b, condition: out, priority: 1}
    back: {from: b, to: a, type: timed, after: 10ms}
variables:
  out: {type: bool, direction: input}
