config: {name: relay}
automata:
  states: {idle: {}, busy: {}}
  transitions:
    take: {from: idle, to: busy, type: event, event: given, body: held = given + 1}
    pass: {from: busy, to: idle, type: timed, after: 20ms, body: gone = held}
variables:
  given: {type: int, direction: input}
  held: {type: int}
  gone: {type: int, direction: output}
