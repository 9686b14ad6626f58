version: 0.0.1
config:
  name: light
  description: Lengthens short days with a lamp, and lowers the target temperature at night.
  time_zone: Europe/Berlin
  place: {latitude: 52.52, longitude: 13.405}

automata:
  states:
    Follow:
      on_enter: |
        lamp = between('06:00', '20:00') and not daylight()
        target = daylight() and 18 or 12
  transitions:
    morning: {from: Follow, to: Follow, type: timed, at: "06:00"}
    sunrise: {from: Follow, to: Follow, type: timed, at: sunrise}
    sunset: {from: Follow, to: Follow, type: timed, at: sunset}
    evening: {from: Follow, to: Follow, type: timed, at: "20:00"}

variables:
  lamp: {type: bool, direction: output, safe: false}
  target: {type: double, direction: output, default: 12}
