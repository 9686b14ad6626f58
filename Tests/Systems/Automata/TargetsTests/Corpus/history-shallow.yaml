# Shallow history restores the last active child, with its own initial children.
config: {name: history-shallow}
automata:
  initial_state: work
  states:
    work:
      history: shallow
      initial: first
      states:
        first: {}
        second:
          initial: inner1
          states: {inner1: {}, inner2: {}}
    pause: {}
  transitions:
    next: {from: first, to: second, type: event, event: step}
    deeper: {from: inner1, to: inner2, type: event, event: step}
    stop: {from: work, to: pause, type: event, event: {triggers: [{signal: break, trigger: on_rise}]}}
    go_on: {from: pause, to: work, type: event, event: {triggers: [{signal: break, trigger: on_fall}]}}
variables:
  step: {type: int, direction: input}
  break: {type: bool, direction: input}
