# Scripts in a file for each state and transition; the return value of condition() decides.
config: {name: folder-layout, type: folder, location: folder-layout.scripts}
automata:
  initial_state: idle
  states: {idle: {}, busy: {}}
  transitions:
    begin: {from: idle, to: busy}
    rest: {from: busy, to: idle}
variables:
  load: {type: double, direction: input}
  visits: {type: int, direction: output}
