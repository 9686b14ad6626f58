# Automata with contracts and nested states: only their ports are wired.
system:
  name: black-boxes
  automata:
    valve: {source: parts/valve.yaml}
    pump: {source: parts/pump.yaml}
    gauge: {source: parts/sink.yaml}
  wiring:
    - {from: valve.out.open, to: pump.in.open}
    - {from: pump.out.pressure, to: gauge.in.real}
    - {from: valve.out.alarm, to: gauge.in.whole}
