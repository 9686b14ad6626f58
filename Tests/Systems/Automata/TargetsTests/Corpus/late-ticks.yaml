# Long gaps between ticks: one transition in each, and the clock stays correct.
config: {name: late-ticks}
automata:
  states: {a: {}, b: {}, c: {}}
  transitions:
    ab: {from: a, to: b, type: timed, after: 10ms}
    bc: {from: b, to: c, type: timed, after: 10ms}
    ca: {from: c, to: a, type: timed, after: 10ms}
