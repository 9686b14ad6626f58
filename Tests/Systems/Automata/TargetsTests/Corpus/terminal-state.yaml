# A state without outgoing transitions ends the run; on_exit does not run.
config: {name: terminal-state}
automata:
  states:
    a: {}
    end: {on_enter: 'print("the end")', code: 'print("never")', on_exit: 'print("never")'}
  transitions:
    go: {from: a, to: end, type: timed, after: 20ms}
