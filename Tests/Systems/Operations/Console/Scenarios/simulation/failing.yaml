# A system in which an automaton fails, so that its output goes back to the default.
system:
  name: failing
  automata:
    first: {source: frail.yaml}
    second: {source: frail.yaml}
  wiring:
    - {from: first.out.count, to: second.in.heard}
