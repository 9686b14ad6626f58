config: {name: valve}
automata:
  initial_state: working
  states:
    working:
      parallel: true
      states:
        flow:
          history: shallow
          states: {shut: {}, flowing: {on_enter: open = true, on_exit: open = false}}
        watch:
          states: {calm: {}, alarmed: {on_enter: alarm = alarm + 1}}
    serviced: {on_enter: 'open = false'}
  transitions:
    let_through: {from: shut, to: flowing, condition: demand > 50}
    close: {from: flowing, to: shut, condition: demand <= 50}
    alarmed: {from: calm, to: alarmed, type: event, event: {triggers: [{signal: demand, trigger: on_threshold, threshold: {op: ">", value: 90, one_shot: true}}]}}
    calmed: {from: alarmed, to: calm, type: timed, after: 40ms}
    service: {from: working, to: serviced, type: event, event: service}
    back: {from: serviced, to: flow, type: event, event: service}
black_box:
  ports:
    demand: {direction: input, type: double}
    open: {direction: output, type: bool, latency_critical: true}
    alarm: {direction: output, type: int}
  emitted_events: [service]
  observable_states: [working, serviced]
  resources:
    pipe: {kind: pipe, capacity: 1}
variables:
  demand: {type: double, direction: input}
  open: {type: bool, direction: output}
  alarm: {type: int, direction: output}
