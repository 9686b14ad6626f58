# force enters a state from outside; it does not count as a transition, and timers start.
config: {name: force}
automata:
  states:
    a: {on_exit: 'print("-a")'}
    b: {on_enter: 'print("+b")'}
    c: {}
  transitions:
    ab: {from: a, to: b, type: timed, after: 1s}
    bc: {from: b, to: c, type: timed, after: 20ms}
    ca: {from: c, to: a, condition: 'false'}
