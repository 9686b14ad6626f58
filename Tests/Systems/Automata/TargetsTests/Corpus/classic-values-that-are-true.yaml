# As in Lua, only nil and false are false: 0 and the empty string are true.
config: {name: classic-values-that-are-true}
automata:
  states: {a: {}, b: {}, c: {}, d: {}}
  transitions:
    nothing: {from: a, to: d, condition: nil}
    zero: {from: a, to: b, condition: '0', priority: 1}
    text: {from: b, to: c, condition: '""'}
    no: {from: c, to: d, condition: 'false'}
    end: {from: c, to: a, type: timed, after: 20ms, priority: 1}
