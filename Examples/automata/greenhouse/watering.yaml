version: 0.0.1
config:
  name: watering
  description: Waters dry soil in the morning, at most four times a week.
  time_zone: Europe/Berlin

automata:
  states:
    Waiting: {}
    Watering: {on_enter: valve = true this_week = this_week + 1, on_exit: valve = false}
  transitions:
    start:
      from: Waiting
      to: Watering
      type: timed
      at: "07:00"
      condition: soil < 35 and this_week < 4 and not silent('soil')
    done: {from: Watering, to: Waiting, type: timed, after: 10m}
    new_week:
      from: [Waiting, Watering]
      internal: true
      priority: 1
      type: timed
      timed: {at: "00:00", weekdays: [mon]}
      body: this_week = 0

variables:
  soil: {type: double, direction: input, default: 100, silent_after: 13h, description: moisture in percent}
  valve: {type: bool, direction: output, safe: false}
  this_week: {type: int, direction: output}
