# At most one transition per tick: a chain of immediate transitions takes one tick for each.
config: {name: chain-of-immediates}
automata:
  states: {a: {code: 'print("a")'}, b: {code: 'print("b")'}, c: {code: 'print("c")'}, d: {code: 'print("d")'}}
  transitions:
    ab: {from: a, to: b, type: immediate}
    bc: {from: b, to: c, type: epsilon}
    cd: {from: c, to: d, type: immediate}
    stay: {from: d, to: a, condition: 'false'}
