# rand and math.random use a random stream for scripts, separate from that for choices.
config: {name: api-of-chance}
automata:
  states:
    a:
      code: |
        r = rand()
        print(("%a"):format(r), math.random(6), math.random(-10, 10), math.random(0))
  transitions:
    again: {from: a, to: a, type: timed, timed: {mode: every, after: 30ms, jitter_ms: 10ms}}
variables:
  r: {type: double}
