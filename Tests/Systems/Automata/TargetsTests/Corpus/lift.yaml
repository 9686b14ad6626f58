# A lift with three floors: a queue in a table, doors with timers, an alarm.
config: {name: lift}
automata:
  initial_state: waiting
  states:
    waiting:
      on_enter: 'calls = calls or {}'
      code: 'if request > 0 and calls[#calls] ~= request then calls[#calls + 1] = request end target = calls[1] or floor'
    moving: {code: 'floor = floor + (target > floor and 1 or -1)'}
    open: {on_enter: 'table.remove(calls, 1) served = served .. floor'}
  transitions:
    go: {from: waiting, to: moving, condition: target ~= floor}
    here: {from: waiting, to: open, condition: 'calls[1] == floor'}
    arrive: {from: moving, to: open, condition: floor == target}
    close: {from: open, to: waiting, type: timed, timed: {after: 30ms, jitter_ms: 10ms}}
variables:
  request: {type: int, direction: input}
  floor: {type: int, direction: output, default: 1}
  target: {type: int, default: 1}
  served: {type: string, direction: output}
