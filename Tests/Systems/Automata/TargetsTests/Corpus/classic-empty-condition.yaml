# A classic transition without a condition is taken in every tick.
config: {name: classic-empty-condition}
automata:
  states: {a: {}, b: {}}
  transitions:
    there: {from: a, to: b}
    back: {from: b, to: a}
