import DeviceProtocol
import Flash

/// The drivers of the sensor chips. They keep no state, so a sensor that was unplugged or replaced needs no setup.
extension SensorChip {
  /// One measurement, in thousandths of a degree Celsius, of a percent and of a kilopascal.
  struct Reading {
    var temperature: Int32
    var humidity: Int32?
    var pressure: Int32?
  }

  /// Takes one measurement, which blocks for up to 17 ms in addition to the transfers.
  func measure(on bus: Peripherals) -> Reading? {
    switch model {
    case .bme280: return measureBosch(on: bus)
    case .sht3x, .sht4x: return measureSensirion(on: bus)
    case .tmp102:
      // The chip measures continuously. Its result is left-aligned in 256ths of a degree, as with a TMP108 or LM75.
      guard let bytes = bus.transferI2C(address: address, [0], reading: 2) else { return nil }
      return Reading(temperature: Int32(Int16(truncatingIfNeeded: bytes.bigEndian16(at: 0) & 0xFFF0)) * 1000 / 256)
    }
  }

  /// Takes a single-shot measurement with high repeatability. The chip returns two words, each followed by its CRC-8.
  private func measureSensirion(on bus: Peripherals) -> Reading? {
    guard bus.transferI2C(address: address, model == .sht3x ? [0x24, 0x00] : [0xFD], reading: 0) != nil else {
      return nil
    }
    bus.wait(milliseconds: model == .sht3x ? 17 : 10)
    guard let bytes = bus.transferI2C(address: address, [], reading: 6) else { return nil }
    for word in [bytes[0..<3], bytes[3..<6]] {
      var remainder: UInt8 = 0xFF
      for byte in word {
        remainder ^= byte
        for _ in 0..<8 { remainder = remainder << 1 ^ (remainder >= 0x80 ? 0x31 : 0) }
      }
      guard remainder == 0 else { return nil }
    }
    func scaled(_ offset: Int, _ span: Int64) -> Int32 { Int32(Int64(bytes.bigEndian16(at: offset)) * span / 0xFFFF) }
    let humidity = model == .sht3x ? scaled(3, 100_000) : scaled(3, 125_000) - 6000
    return Reading(temperature: scaled(0, 175_000) - 45_000, humidity: min(max(humidity, 0), 100_000))
  }

  /// Measures in forced mode without oversampling, and applies the compensation formulas of the data sheet. It also
  /// works with a BMP280, which only lacks the humidity.
  private func measureBosch(on bus: Peripherals) -> Reading? {
    func read(_ register: UInt8, _ count: Int) -> [UInt8]? {
      bus.transferI2C(address: address, [register], reading: count)
    }
    // The chip ID is 0x60 for a BME280 and 0x58 for a BMP280.
    guard let chipID = read(0xD0, 1)?[0], chipID == 0x60 || chipID == 0x58, let calibration = read(0x88, 26) else {
      return nil
    }
    guard bus.transferI2C(address: address, chipID == 0x60 ? [0xF2, 1, 0xF4, 0x25] : [0xF4, 0x25], reading: 0) != nil
    else {
      return nil
    }
    bus.wait(milliseconds: 11)
    guard let data = read(0xF7, 8) else { return nil }
    let rawPressure = data.bigEndian16(at: 0) << 4 | Int(data[2] >> 4)
    let rawTemperature = data.bigEndian16(at: 3) << 4 | Int(data[5] >> 4)
    // The registers hold these values until the first measurement has finished.
    guard rawPressure != 0x80000 || rawTemperature != 0x80000 else { return nil }
    func unsigned(_ index: Int) -> Double { Double(calibration.little(2, at: 2 * index)) }
    func signed(_ index: Int) -> Double { Double(Int16(truncatingIfNeeded: calibration.little(2, at: 2 * index))) }
    func thousandths(_ value: Double, from lowest: Double, to highest: Double) -> Int32? {
      value >= lowest && value <= highest ? Int32((value * 1000).rounded()) : nil
    }

    let temperatureDelta = Double(rawTemperature) / 16384 - unsigned(0) / 1024
    let fineTemperature = temperatureDelta * signed(1) + temperatureDelta * temperatureDelta / 64 * signed(2)
    // The chip has no checksum, so a value far outside of its range counts as a failure.
    guard let temperature = thousandths(fineTemperature / 5120, from: -55, to: 125) else { return nil }
    var reading = Reading(temperature: temperature)

    // The pressure is corrected by the distance from 25 °C, and the humidity by that from 15 °C.
    let from25 = fineTemperature / 2 - 64000
    let offset = (from25 * from25 * signed(8) / 32768 + from25 * signed(7) * 2) / 4 + signed(6) * 65536
    let scale = (1 + (signed(5) * from25 * from25 / 524288 + signed(4) * from25) / 524288 / 32768) * unsigned(3)
    let estimate = (1_048_576 - Double(rawPressure) - offset / 4096) * 6250 / scale
    let correction = signed(11) * estimate * estimate / 2_147_483_648 + estimate * signed(10) / 32768 + signed(9)
    let pascals = estimate + correction / 16
    reading.pressure = thousandths(pascals / 1000, from: 10, to: 200)

    guard chipID == 0x60, let humidityData = read(0xE1, 7) else { return reading }
    func signedByte(_ index: Int) -> Double { Double(Int8(truncatingIfNeeded: humidityData[index])) }
    let from15 = fineTemperature - 76800
    // The data sheet calls these two 12-bit calibration values dig_H4 and dig_H5. They share a byte.
    let h4 = signedByte(3) * 16 + Double(humidityData[4] & 15)
    let h5 = signedByte(5) * 16 + Double(humidityData[4] >> 4)
    let zero = h4 * 64 + h5 / 16384 * from15
    let drift = 1 + signedByte(6) / 67_108_864 * from15 * (1 + Double(humidityData[2]) / 67_108_864 * from15)
    let rawHumidity = data.bigEndian16(at: 6)
    let linear = (Double(rawHumidity) - zero) * (signedByte(1) * 256 + Double(humidityData[0])) / 65536 * drift
    let percent = linear * (1 - Double(calibration[25]) * linear / 524288)
    reading.humidity = thousandths(min(max(percent, 0), 100), from: 0, to: 100)
    return reading
  }
}

extension [UInt8] {
  fileprivate func bigEndian16(at offset: Int) -> Int { Int(self[offset]) << 8 | Int(self[offset + 1]) }
}
