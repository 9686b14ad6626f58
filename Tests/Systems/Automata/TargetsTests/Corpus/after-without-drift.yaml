# Lateness does not accumulate: in strict, the state counts as entered at the deadline of the timer.
config: {name: after-without-drift}
automata:
  states: {a: {}, b: {}}
  transitions:
    ab: {from: a, to: b, type: timed, after: 100ms}
    ba: {from: b, to: a, type: timed, after: 100ms}
