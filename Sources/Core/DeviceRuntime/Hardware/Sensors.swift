import DeviceProtocol

/// The sensors of a device: chips on its I2C bus, and the board's own.
extension Device {
  /// For so many milliseconds a measurement is used again, so that no workload can keep the device waiting for a chip.
  private static var measurementLasts: UInt64 { 100 }

  /// - Parameter chip: without one, the first in the setting `sensors` that measures this, or else the board's sensor.
  /// - Returns: thousandths of the unit.
  public func readSensor(channel: Int, of chip: SensorChip? = nil) -> Int32? {
    guard let chip = chip ?? SensorChip.list(setting("sensors") ?? [])?.first(where: { $0.measures(channel) }) else {
      return board.peripherals.readSensor(channel: channel)
    }
    let start = board.now
    measurements.removeAll { start >= $0.time + Self.measurementLasts }
    var reading: SensorChip.Reading?
    if let recent = measurements.first(where: { $0.chip == chip }) {
      reading = recent.reading
    } else {
      reading = chip.measure(on: board.peripherals)
      measurements.append((chip, board.now, reading))
    }
    if channel == SensorChip.temperature { return reading?.temperature }
    return channel == SensorChip.humidity ? reading?.humidity : channel == SensorChip.pressure ? reading?.pressure : nil
  }
}
