# A snapshot taken while paused restores the pause; the clock continues from there.
config: {name: snapshot-while-paused}
automata:
  states: {a: {}, b: {}}
  transitions:
    ab: {from: a, to: b, type: timed, after: 50ms}
    ba: {from: b, to: a, type: timed, after: 50ms}
