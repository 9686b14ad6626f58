import DeviceProtocol
import Flash

/// One measurement of a chip. Each starts from nothing, so a sensor that was unplugged or replaced needs no setup.
extension SensorChip {
  /// In thousandths of a degree Celsius, of a percent, and of a kilopascal.
  struct Reading {
    var temperature: Int32
    var humidity: Int32?
    var pressure: Int32?
  }

  /// Takes up to 17 ms besides the transfers.
  func measure(on bus: Peripherals) -> Reading? {
    switch model {
    case .bme280: return measureBosch(on: bus)
    case .sht3x, .sht4x: return measureSensirion(on: bus)
    case .tmp102:
      // It converts all the time. The result is left-aligned in 256ths of a degree, also that of a TMP108 or LM75.
      guard let bytes = bus.transferI2C(address: address, [0], reading: 2) else { return nil }
      return Reading(temperature: Int32(Int16(truncatingIfNeeded: bytes.big(at: 0) & 0xFFF0)) * 1000 / 256)
    }
  }

  /// A single shot with high repeatability. Each of the two words is followed by its CRC.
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
    func scaled(_ offset: Int, _ span: Int64) -> Int32 { Int32(Int64(bytes.big(at: offset)) * span / 0xFFFF) }
    let humidity = model == .sht3x ? scaled(3, 100_000) : scaled(3, 125_000) - 6000
    return Reading(temperature: scaled(0, 175_000) - 45_000, humidity: min(max(humidity, 0), 100_000))
  }

  /// Forced mode without oversampling, and the compensation of the data sheet. A BMP280 lacks only the humidity.
  private func measureBosch(on bus: Peripherals) -> Reading? {
    func read(_ register: UInt8, _ count: Int) -> [UInt8]? {
      bus.transferI2C(address: address, [register], reading: count)
    }
    guard let chip = read(0xD0, 1)?[0], chip == 0x60 || chip == 0x58, let trim = read(0x88, 26) else { return nil }
    guard bus.transferI2C(address: address, chip == 0x60 ? [0xF2, 1, 0xF4, 0x25] : [0xF4, 0x25], reading: 0) != nil
    else {
      return nil
    }
    bus.wait(milliseconds: 11)
    guard let data = read(0xF7, 8) else { return nil }
    let rawPressure = data.big(at: 0) << 4 | Int(data[2] >> 4)
    let rawTemperature = data.big(at: 3) << 4 | Int(data[5] >> 4)
    // What the registers hold before the first measurement.
    guard rawPressure != 0x80000 || rawTemperature != 0x80000 else { return nil }
    func unsigned(_ index: Int) -> Double { Double(trim.little(2, at: 2 * index)) }
    func signed(_ index: Int) -> Double { Double(Int16(truncatingIfNeeded: trim.little(2, at: 2 * index))) }
    func thousandths(_ value: Double, from lowest: Double, to highest: Double) -> Int32? {
      value >= lowest && value <= highest ? Int32((value * 1000).rounded()) : nil
    }

    let distance = Double(rawTemperature) / 16384 - unsigned(0) / 1024
    let fine = distance * signed(1) + distance * distance / 64 * signed(2)
    // The chip has no checksum, so a value far outside of its range counts as a failure.
    guard let temperature = thousandths(fine / 5120, from: -55, to: 125) else { return nil }
    var reading = Reading(temperature: temperature)

    let warmth = fine / 2 - 64000
    let offset = (warmth * warmth * signed(8) / 32768 + warmth * signed(7) * 2) / 4 + signed(6) * 65536
    let scale = (1 + (signed(5) * warmth * warmth / 524288 + signed(4) * warmth) / 524288 / 32768) * unsigned(3)
    let rough = (1_048_576 - Double(rawPressure) - offset / 4096) * 6250 / scale
    let pascals = rough + (signed(11) * rough * rough / 2_147_483_648 + rough * signed(10) / 32768 + signed(9)) / 16
    reading.pressure = thousandths(pascals / 1000, from: 10, to: 200)

    guard chip == 0x60, let more = read(0xE1, 7) else { return reading }
    func signedByte(_ index: Int) -> Double { Double(Int8(truncatingIfNeeded: more[index])) }
    let heat = fine - 76800
    let zero =
      (signedByte(3) * 16 + Double(more[4] & 15)) * 64 + (signedByte(5) * 16 + Double(more[4] >> 4)) / 16384 * heat
    let drift = 1 + signedByte(6) / 67_108_864 * heat * (1 + Double(more[2]) / 67_108_864 * heat)
    let linear = (Double(data.big(at: 6)) - zero) * (signedByte(1) * 256 + Double(more[0])) / 65536 * drift
    reading.humidity = thousandths(
      min(max(linear * (1 - Double(trim[25]) * linear / 524288), 0), 100), from: 0, to: 100)
    return reading
  }
}

extension [UInt8] {
  fileprivate func big(at offset: Int) -> Int { Int(self[offset]) << 8 | Int(self[offset + 1]) }
}
