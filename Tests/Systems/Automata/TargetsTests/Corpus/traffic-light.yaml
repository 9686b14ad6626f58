# Two directions, a button for pedestrians, a blinking mode.
config: {name: traffic-light, description: An ordinary crossing}
automata:
  initial_state: main_green
  states:
    main_green: {on_enter: 'setOutput("main", "green") setOutput("side", "red")'}
    main_yellow: {on_enter: 'setOutput("main", "yellow")'}
    side_green: {on_enter: 'setOutput("main", "red") setOutput("side", "green") waiting = false'}
    side_yellow: {on_enter: 'setOutput("side", "yellow")'}
    blinking: {on_enter: 'setOutput("main", "yellow") setOutput("side", "off")'}
  transitions:
    to_yellow: {from: main_green, to: main_yellow, type: timed, timed: {after: 3s, condition: waiting}}
    pressed: {from: main_green, to: main_green, type: event, event: {triggers: [{signal: button, trigger: on_rise}]}, body: 'waiting = true', priority: 1}
    to_side: {from: main_yellow, to: side_green, type: timed, after: 1s}
    side_end: {from: side_green, to: side_yellow, type: timed, after: 2s}
    to_main: {from: side_yellow, to: main_green, type: timed, after: 1s}
    fail_1: {from: main_green, to: blinking, condition: fault, priority: 2}
    fail_2: {from: side_green, to: blinking, condition: fault, priority: 2}
    repaired: {from: blinking, to: main_yellow, condition: not fault}
variables:
  button: {type: bool, direction: input}
  fault: {type: bool, direction: input}
  waiting: {type: bool}
  main: {type: string, direction: output}
  side: {type: string, direction: output}
