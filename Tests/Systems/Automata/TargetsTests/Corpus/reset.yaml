# reset restores the initial values of variables, and restarts the automaton if it was running.
config: {name: reset}
automata:
  states: {a: {code: 'n = n + 1'}, b: {}}
  transitions:
    ab: {from: a, to: b, condition: n == 3}
    ba: {from: b, to: a, condition: x > 0}
variables:
  n: {type: int, default: 1}
  x: {type: int, direction: input}
