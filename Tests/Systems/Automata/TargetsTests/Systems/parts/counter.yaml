config: {name: counter}
automata:
  states: {count: {code: 'if n < 12 then n = n + step; even = n % 2 == 0; level = n / 4; text = "n" .. n end'}}
  transitions:
    stay: {from: count, to: count, type: timed, after: 1h}
variables:
  step: {type: int, direction: input, default: 1}
  n: {type: int, direction: output}
  even: {type: bool, direction: output}
  level: {type: double, direction: output}
  text: {type: string, direction: output}
