# A delayed wire: each value has its own delay, so later ones may overtake earlier ones.
system:
  name: delayed-wire
  automata:
    dice: {source: parts/dice.yaml}
    sink: {source: parts/sink.yaml}
  wiring:
    - {from: dice.out.thrown, to: sink.in.whole}
