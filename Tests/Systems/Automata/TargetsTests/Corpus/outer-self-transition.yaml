# A self-transition of an outer state exits and re-enters all nested states.
config: {name: outer-self-transition}
automata:
  initial_state: outer
  states:
    outer:
      on_enter: 'print("+outer")'
      on_exit: 'print("-outer")'
      initial: a
      states:
        a: {on_enter: 'print("+a")', on_exit: 'print("-a")'}
        b: {on_enter: 'print("+b")', on_exit: 'print("-b")'}
  transitions:
    ab: {from: a, to: b, type: timed, after: 10ms}
    restart: {from: outer, to: outer, type: event, event: restart}
variables:
  restart: {type: int, direction: input}
