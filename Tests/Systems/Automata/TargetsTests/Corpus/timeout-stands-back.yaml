# A timeout is only taken if no other transition of its priority is ready.
config: {name: timeout-stands-back}
automata:
  states: {asking: {}, answered: {}, given_up: {}}
  transitions:
    give_up: {from: asking, to: given_up, type: timed, timed: {mode: timeout, after: 50ms}}
    answer: {from: asking, to: answered, condition: reply}
    again: {from: answered, to: asking}
    retry: {from: given_up, to: asking, timeout: 20ms, type: timed}
variables:
  reply: {type: bool, direction: input}
