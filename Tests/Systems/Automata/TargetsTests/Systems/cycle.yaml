# A wire that closes a cycle is marked with feedback; each wire in the cycle adds a delay of one tick.
system:
  name: cycle
  automata:
    first: {source: parts/relay.yaml}
    second: {source: parts/relay.yaml}
    third: {source: parts/relay.yaml}
  wiring:
    - {from: first.out.gone, to: second.in.given}
    - {from: second.out.gone, to: third.in.given}
    - {from: third.out.gone, to: first.in.given, feedback: true}
