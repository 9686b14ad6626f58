# stop runs on_exit; start resets the counters but keeps the variables.
config: {name: stop-and-start}
automata:
  states:
    a: {on_enter: 'n = n + 1', on_exit: 'print("exit", n)'}
    b: {}
  transitions:
    ab: {from: a, to: b, type: timed, after: 30ms}
    ba: {from: b, to: a, type: timed, after: 30ms}
variables:
  n: {type: int}
