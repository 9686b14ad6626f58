config: {name: sink}
automata:
  states: {show: {}}
  transitions:
    whole: {from: show, to: show, type: event, event: whole, body: 'print("whole", math.type(whole), whole)'}
    wide: {from: show, to: show, type: event, event: wide, body: 'print("wide", math.type(wide), wide)'}
    real: {from: show, to: show, type: event, event: real, body: 'print("real", real)'}
    flag: {from: show, to: show, type: event, event: flag, body: 'print("flag", flag)'}
    words: {from: show, to: show, type: event, event: words, body: 'print("words", words)'}
variables:
  whole: {type: int, direction: input}
  wide: {type: long, direction: input}
  real: {type: float, direction: input}
  flag: {type: bool, direction: input}
  words: {type: string, direction: input}
