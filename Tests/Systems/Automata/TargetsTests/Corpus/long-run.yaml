# Ten thousand ticks with all features: random choices, jitter, events, scripts.
config: {name: long-run}
automata:
  initial_state: a
  states:
    a: {code: 'n = n * 1103515245 + 12345 & 0x7fffffff'}
    b: {on_enter: 'x = x + math.sin(n) * rand()'}
    c: {code: 'if n % 97 == 0 then error("unlucky") end n = n + 1'}
  transitions:
    ab: {from: a, to: b, type: timed, timed: {after: 20ms, jitter_ms: 9ms}}
    bc: {from: b, to: c, type: probabilistic, weight: 2}
    ba: {from: b, to: a, type: probabilistic, probabilistic: {weight_expression: x * x}}
    ca: {from: c, to: a, condition: n % 5 == 0}
    cb: {from: c, to: b, type: timed, timed: {mode: timeout, after: 40ms}, priority: 1}
variables:
  n: {type: int64, default: 7}
  x: {type: double}
