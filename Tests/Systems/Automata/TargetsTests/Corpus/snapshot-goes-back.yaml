# A snapshot contains timers, random streams, flags and globals of scripts. Restoring it does not turn back the clock.
config: {name: snapshot-goes-back}
automata:
  states:
    a:
      on_enter: 'log_of_visits = log_of_visits or {}'
      code: 'n = n + 1 log_of_visits[#log_of_visits + 1] = n * rand()'
    b: {on_enter: 'print(#log_of_visits, ("%a"):format(log_of_visits[#log_of_visits]))'}
    c: {}
  transitions:
    ab: {from: a, to: b, type: timed, timed: {after: 40ms, jitter_ms: 15ms}}
    ba: {from: b, to: a, type: probabilistic, weight: 2}
    bc: {from: b, to: c, type: probabilistic, weight: 1}
    ca: {from: c, to: a, type: event, event: {triggers: [{signal: x, trigger: on_rise}], debounce_ms: 20}}
    late: {from: c, to: a, type: timed, after: 60ms, priority: 1}
variables:
  n: {type: int}
  x: {type: bool, direction: input}
