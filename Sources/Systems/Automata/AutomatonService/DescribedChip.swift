import AutomataSchema
import DeviceProtocol
import Model
import YAML

/// A checked item of `spec.chips`, or one of the descriptions that come with Aether.
struct DescribedChip: Sendable {
  typealias Declaration = V1.Automaton.Spec.Chip

  private static let answerBytesMax = 255
  private static let intervalMaxMilliseconds: Int64 = 24 * 60 * 60 * 1000
  private static let totalWaitMaxMilliseconds: Int64 = 10_000
  /// The size of a check or a reading without `bytes`.
  private static let defaultByteCount: Int64 = 2

  /// The descriptions in `Embedded/chips.yaml`.
  static let shipped: [DescribedChip] = {
    do {
      let items = try YAML.parseOne(String(decoding: PackageResources.chips_yaml, as: UTF8.self)).value.arrayValue ?? []
      return try items.map { try DescribedChip(Declaration($0), path: "chips.yaml") }
    } catch {
      preconditionFailure("a description of a chip is not valid: \(error)")
    }
  }()

  let name: String
  let description: ChipDescription
  /// The time between two readings that the chip asks for, if any.
  let defaultIntervalMilliseconds: UInt32?
  let readings: [(name: String, reading: ChipDescription.Reading)]

  /// - Parameter path: The position of the item in the specification, such as `spec.chips[0]`.
  init(_ chip: Declaration, path: String) throws(APIError) {
    var description = ChipDescription(bus: try Self.bus(of: chip, path: path))
    for (index, step) in chip.steps.enumerated() {
      description.steps.append(try Self.step(step, path: "\(path).steps[\(index)]"))
    }
    let totalWait = description.steps.reduce(0) { $0 + Int64($1.waitMilliseconds) }
    guard totalWait <= Self.totalWaitMaxMilliseconds else {
      throw .invalid(path + ".steps", "wait for \(totalWait)ms in total", accepted: "up to 10s")
    }
    let answerBytes = description.steps.reduce(0) { $0 + Int($1.readCount) }
    guard (1...Self.answerBytesMax).contains(answerBytes) else {
      throw .invalid(path + ".steps", "read \(answerBytes) bytes in total", accepted: "1 to \(Self.answerBytesMax)")
    }
    for (index, check) in chip.checks.enumerated() {
      description.checks.append(try Self.check(check, answerBytes: answerBytes, path: "\(path).checks[\(index)]"))
    }
    var readings: [(name: String, reading: ChipDescription.Reading)] = []
    for (index, reading) in chip.readings.enumerated() {
      let readingPath = "\(path).readings[\(index)]"
      if let other = readings.firstIndex(where: { $0.name == reading.name }) {
        throw .invalid(readingPath + ".name", "is already the name of readings[\(other)]")
      }
      readings.append((reading.name, try Self.reading(reading, answerBytes: answerBytes, path: readingPath)))
    }
    let interval = chip.every?.inMilliseconds
    if let interval, !(1...Self.intervalMaxMilliseconds).contains(interval) {
      throw .invalid(path + ".every", "is \(interval)ms", accepted: "1ms to 24h")
    }
    defaultIntervalMilliseconds = interval.map { UInt32($0) }
    name = chip.name
    self.description = description
    self.readings = readings
  }

  private static func bus(of chip: Declaration, path: String) throws(APIError) -> ChipDescription.Bus {
    if chip.bus == .spi {
      guard chip.address == nil else { throw .invalid(path + ".address", "has no effect on the SPI bus") }
      return .spi(mode: UInt8(chip.spiMode ?? 0))
    }
    guard chip.spiMode == nil else { throw .invalid(path + ".spiMode", "has no effect on the I2C bus") }
    guard let address = chip.address else {
      throw .invalid(path + ".address", "is required on the I2C bus", accepted: "0x08 to 0x77")
    }
    return .i2c(address: UInt8(address))
  }

  private static func step(_ step: Declaration.Step, path: String) throws(APIError) -> ChipDescription.Step {
    guard !step.write.isEmpty || step.read != nil || step.wait != nil else {
      throw .invalid(path, "is empty", accepted: "write, read or wait")
    }
    let wait = step.wait ?? .zero
    guard wait <= .milliseconds(totalWaitMaxMilliseconds) else {
      throw .invalid(path + ".wait", "is \(wait.inMilliseconds)ms", accepted: "up to 10s")
    }
    // A chip needs at least the time in its data sheet, so a fraction of a millisecond is rounded up.
    let milliseconds = (wait + .milliseconds(1) - .nanoseconds(1)).inMilliseconds
    return ChipDescription.Step(
      written: step.write.map { UInt8($0) }, readCount: UInt8(step.read ?? 0), waitMilliseconds: UInt16(milliseconds))
  }

  private static func check(_ check: Declaration.Check, answerBytes: Int, path: String)
    throws(APIError) -> ChipDescription.Check
  {
    let rules = [check.crc8 != nil, check.sum == true, check.equals != nil, check.differs != nil]
    guard rules.count(where: { $0 }) == 1 else {
      throw .invalid(path, "needs exactly one rule", accepted: "crc8, sum, equals or differs")
    }
    if check.initial != nil, check.crc8 == nil { throw .invalid(path + ".initial", "has no effect without crc8") }
    let count = check.bytes ?? defaultByteCount
    guard let value = check.equals ?? check.differs else {
      guard check.mask == nil else { throw .invalid(path + ".mask", "has no effect on a checksum") }
      // The checksum is the byte after those that it covers.
      try requireInAnswer(check.byte + count + 1, answerBytes: answerBytes, path: path)
      return ChipDescription.Check(
        check.crc8 == nil ? .sum : .crc8, start: UInt8(check.byte), count: UInt8(count),
        parameter: UInt32(check.crc8 ?? 0), value: UInt32(check.initial ?? 0))
    }
    guard count <= 4 else { throw .invalid(path + ".bytes", "is \(count)", accepted: "1 to 4 in a comparison") }
    try requireInAnswer(check.byte + count, answerBytes: answerBytes, path: path)
    let allBits = Int64(1) << (8 * count) - 1
    let mask = check.mask ?? allBits
    guard mask <= allBits else { throw .invalid(path + ".mask", "is \(mask)", accepted: "up to \(allBits)") }
    guard value & ~mask == 0 else {
      throw .invalid(path + (check.equals == nil ? ".differs" : ".equals"), "has bits that the bytes or the mask lack")
    }
    return ChipDescription.Check(
      check.equals == nil ? .differs : .equals, start: UInt8(check.byte), count: UInt8(count), parameter: UInt32(mask),
      value: UInt32(value))
  }

  private static func reading(_ declared: Declaration.Reading, answerBytes: Int, path: String)
    throws(APIError) -> ChipDescription.Reading
  {
    let count = declared.bytes ?? defaultByteCount
    try requireInAnswer(declared.byte + count, answerBytes: answerBytes, path: path)
    let shift = declared.shift ?? 0
    let availableBits = 8 * count - shift
    guard availableBits > 0 else { throw .invalid(path + ".shift", "is \(shift)", accepted: "0 to \(8 * count - 1)") }
    let bits = declared.bits ?? availableBits
    guard bits <= availableBits else { throw .invalid(path + ".bits", "is \(bits)", accepted: "1 to \(availableBits)") }
    var reading = ChipDescription.Reading(start: UInt8(declared.byte), count: UInt8(count), bits: UInt8(bits))
    reading.shift = UInt8(shift)
    reading.isLittleEndian = declared.littleEndian == true
    reading.isSigned = declared.signed == true
    reading.scale = declared.scale ?? 1
    reading.offset = declared.offset ?? 0
    guard (abs(reading.scale) * 0x1p32 + abs(reading.offset)).isFinite else {
      throw .invalid(path + ".scale", "is too large", accepted: "a factor that gives finite values")
    }
    return reading
  }

  private static func requireInAnswer(_ end: Int64, answerBytes: Int, path: String) throws(APIError) {
    guard end > answerBytes else { return }
    throw .invalid(
      path + ".byte", "leads to byte \(end - 1)", accepted: "bytes 0 to \(answerBytes - 1), which the steps read")
  }
}
