version: 0.0.1
config:
  name: time-of-day
  time_zone_rule: CET-1CEST,M3.5.0,M10.5.0/3
  place: {latitude: 52.52, longitude: 13.405}
automata:
  states:
    Night: {on_enter: "lamp = true print(sunrise(), sunset(), daylight(), between('22:00', 'sunrise'))"}
    Day: {on_enter: "lamp = false local t = localtime() print(t.weekday, t.hour, t.min, silent('lux'))"}
  transitions:
    dawn: {from: Night, to: Day, type: timed, at: sunrise}
    dusk: {from: Day, to: Night, type: timed, at: sunset+20m}
    round: {from: Night, internal: true, type: timed, timed: {at: "02:30", weekdays: [sun]}}
    heard: {from: [Night, Day], internal: true, type: event, event: {triggers: [{signal: lux, trigger: on_write}]}}
    lost: {from: [Night, Day], internal: true, type: event, event: {triggers: [{signal: lux, trigger: on_silence}]}}
variables:
  lux: {type: int, direction: input, silent_after: 20h}
  lamp: {type: bool, direction: output, safe: false}
