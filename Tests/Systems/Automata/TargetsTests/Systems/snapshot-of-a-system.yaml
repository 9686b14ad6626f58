# A snapshot contains all automata, values in transit on wires, the faults and the position in the trace.
system:
  name: snapshot-of-a-system
  automata:
    dice: {source: parts/dice.yaml}
    twin: {source: parts/dice.yaml}
    valve: {source: parts/valve.yaml}
    sink: {source: parts/sink.yaml}
  wiring:
    - {from: dice.out.thrown, to: sink.in.whole}
    - {from: twin.out.thrown, to: sink.in.words, transform: to_string}
    - {from: valve.out.open, to: sink.in.flag}
