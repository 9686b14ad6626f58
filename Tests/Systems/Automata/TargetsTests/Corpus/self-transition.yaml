# A self-transition exits and re-enters the state, and restarts its timers.
config: {name: self-transition}
automata:
  states:
    a: {on_enter: 'print("enter")', on_exit: 'print("exit")'}
    b: {}
  transitions:
    again: {from: a, to: a, type: event, event: poke}
    late: {from: a, to: b, type: timed, after: 50ms}
    back: {from: b, to: a}
variables:
  poke: {type: int, direction: input}
