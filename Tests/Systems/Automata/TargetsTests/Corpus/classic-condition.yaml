# A condition is evaluated in every tick; the body of the state runs in ticks without a transition.
config: {name: classic-condition}
automata:
  states:
    idle: {code: 'idle_ticks = idle_ticks + 1'}
    busy: {code: 'busy_ticks = busy_ticks + 1'}
  transitions:
    begin: {from: idle, to: busy, condition: load > 0.5}
    rest: {from: busy, to: idle, condition: load <= 0.5}
variables:
  load: {type: double, direction: input}
  idle_ticks: {type: int}
  busy_ticks: {type: int}
