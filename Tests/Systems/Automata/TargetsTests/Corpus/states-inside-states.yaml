# Nested states: the initial child is entered by default; exits run from inside out, entries from outside in.
config: {name: states-inside-states}
automata:
  initial_state: off
  states:
    off: {on_enter: 'print("+off")', on_exit: 'print("-off")'}
    on:
      on_enter: 'print("+on")'
      code: 'print("on")'
      on_exit: 'print("-on")'
      initial: slow
      states:
        fast: {on_enter: 'print("+fast")', code: 'print("fast")', on_exit: 'print("-fast")'}
        slow: {on_enter: 'print("+slow")', code: 'print("slow")', on_exit: 'print("-slow")'}
  transitions:
    start: {from: off, to: on, condition: power}
    stop: {from: on, to: off, condition: not power}
    faster: {from: slow, to: fast, condition: speed > 5}
    slower: {from: fast, to: slow, condition: speed <= 5}
variables:
  power: {type: bool, direction: input}
  speed: {type: int, direction: input}
