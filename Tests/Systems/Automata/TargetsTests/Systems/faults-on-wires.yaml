# All kinds of faults on wires and on externally set values.
system:
  name: faults-on-wires
  automata:
    counter: {source: parts/counter.yaml}
    dice: {source: parts/dice.yaml}
    sink: {source: parts/sink.yaml}
  wiring:
    - {from: counter.out.n, to: sink.in.whole}
    - {from: dice.out.thrown, to: sink.in.real}
    - {from: counter.out.text, to: sink.in.words}
