# A snapshot of the whole run contains messages delayed by faults, the clock, and the position in the trace.
config: {name: snapshot-of-a-run}
automata:
  states: {wait: {code: n = (n or 0) + 1}}
  transitions:
    seen: {from: wait, to: wait, type: event, event: temp, body: 'print(n, temp, now(), math.random(100))'}
    beat: {from: wait, to: wait, type: timed, timed: {mode: every, delay_ms: 70ms, jitter_ms: 20ms}}
variables:
  temp: {type: double, direction: input}
