# Writes by scripts trigger events in the next tick, for outputs and internal variables. In compat they never do.
config: {name: event-of-scripts}
automata:
  states:
    count: {code: 'n = n + 1'}
    shown: {on_enter: 'setOutput("display", n)'}
    done: {}
  transitions:
    reached: {from: count, to: shown, type: event, event: {triggers: [{signal: n, trigger: on_threshold, threshold: {op: ge, value: 3}}]}}
    printed: {from: shown, to: done, type: event, event: {triggers: [{signal: display, signal_type: output}]}}
    again: {from: done, to: count, type: timed, after: 20ms}
variables:
  n: {type: int}
  display: {type: int, direction: output}
