# Events and changes in a tick in which a timer fires are kept for the next tick; in compat they are lost.
config: {name: event-waits-for-a-busy-tick}
automata:
  states:
    asleep: {}
    awake: {code: 'if check("bell") then print("still set") end'}
    open: {}
    lit: {}
  transitions:
    wake: {from: asleep, to: awake, type: timed, after: 20ms}
    open: {from: awake, to: open, type: event, event: bell}
    light: {from: open, to: lit, type: event, event: light}
    shut: {from: lit, to: asleep, type: timed, after: 30ms}
    tired: {from: awake, to: asleep, type: timed, after: 50ms}
variables:
  bell: {type: bool, direction: input}
