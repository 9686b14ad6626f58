config: {name: dice}
automata:
  states: {throw: {on_enter: thrown = math.random(6)}}
  transitions:
    again: {from: throw, to: throw, type: timed, timed: {mode: every, delay_ms: 30ms, jitter_ms: 10ms}}
variables:
  thrown: {type: int, direction: output}
