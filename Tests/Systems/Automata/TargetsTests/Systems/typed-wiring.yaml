# Values are converted to the type of the target input and arrive with the next tick.
system:
  name: typed-wiring
  automata:
    sink: {source: parts/sink.yaml}
    counter: {source: parts/counter.yaml}
  wiring:
    - {from: counter.out.n, to: sink.in.wide}
    - {from: counter.out.level, to: sink.in.real}
    - {from: counter.out.even, to: sink.in.flag}
    - {from: counter.out.text, to: sink.in.words}
