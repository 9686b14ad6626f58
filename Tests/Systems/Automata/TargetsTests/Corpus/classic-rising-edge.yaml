# on_rising_edge: taken when the condition becomes true. Compat is level-triggered.
config: {name: classic-rising-edge}
automata:
  states: {waiting: {}, ringing: {}}
  transitions:
    ring: {from: waiting, to: ringing, condition: button, on_rising_edge: true}
    quiet: {from: ringing, to: waiting}
variables:
  button: {type: bool, direction: input, default: true}
