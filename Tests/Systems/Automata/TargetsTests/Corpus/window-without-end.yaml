# A window without an end stays open.
config: {name: window-without-end}
automata:
  states: {a: {}, b: {}}
  transitions:
    open: {from: a, to: b, type: timed, timed: {mode: window, delay_ms: 30, condition: press}}
    back: {from: b, to: a}
variables:
  press: {type: bool, direction: input}
