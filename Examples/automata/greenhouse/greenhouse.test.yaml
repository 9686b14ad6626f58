never: {climate.heater: true, climate.vent: true}
tests:
  - name: heats in a cold night
    start: 2027-01-10 02:00
    steps:
      - set: {climate.temp: 8}
      - expect: {climate.heater: true, light.lamp: false}
      - set: {climate.temp: 14}
      - expect: {climate.heater: false}

  - name: a dead thermometer switches the heater off and raises the alarm
    start: 2027-01-10 02:00
    steps:
      - set: {climate.temp: 8}
      - {expect: {climate.heater: true}, for: 44m}
      - {expect: {climate.heater: false, climate.alarm: true}, within: 2m}
      - set: {climate.temp: 8}
      - expect: {climate.heater: true, climate.alarm: false}

  - name: waters at seven on the first day of summer time
    start: 2027-03-28 00:00
    steps:
      - set: {watering.soil: 20}
      - {at: "2027-03-28 06:59", expect: {watering.valve: false}}
      - {expect: {watering.valve: true}, within: 61s}
      - {wait: 10m, expect: {watering.valve: false}}
