faults:
  # The thermometer is a little off, loses readings, and is dead for two days in February.
  - {action: noise, signal: climate.temp, by: 0.3}
  - {action: drop, signal: climate.temp, probability: 0.002}
  - {action: disconnect, signal: climate.temp, from: 40d, to: 42d}
  # The soil sensor is dead for a week in July.
  - {action: disconnect, signal: watering.soil, from: 190d, to: 197d}
