# now returns the time of the engine; clamp returns floats.
config: {name: api-of-time}
automata:
  states:
    a: {code: 'print(now(), clamp(now(), 25, 55), clamp(0.5, 0, 1), pcall(clamp, 1, 2))'}
  transitions:
    end: {from: a, to: a, condition: 'false'}
