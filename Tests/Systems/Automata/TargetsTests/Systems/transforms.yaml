# All conversions of wires.
system:
  name: transforms
  automata:
    counter: {source: parts/counter.yaml}
    sink: {source: parts/sink.yaml}
    other: {source: parts/sink.yaml}
  wiring:
    - {from: counter.out.n, to: sink.in.whole, transform: negate}
    - {from: counter.out.n, to: sink.in.wide, transform: double}
    - {from: counter.out.n, to: sink.in.real, transform: half}
    - {from: counter.out.even, to: sink.in.flag, transform: invert}
    - {from: counter.out.level, to: sink.in.words, transform: to_string}
    - {from: counter.out.level, to: other.in.real, transform: negate}
