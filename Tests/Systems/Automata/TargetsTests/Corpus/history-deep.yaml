# Deep history restores all nested states.
config: {name: history-deep}
automata:
  initial_state: work
  states:
    work:
      history: deep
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
