import AutomataSchema
import JSON
import Model

/// A coil, or one or two registers, of a device, and the requests that read and write it (MODBUS Application Protocol
/// Specification V1.1b3, section 6).
public struct ModbusPoint: Sendable, Equatable {
  public enum Table: String, Sendable { case coil, discreteInput, holdingRegister, inputRegister }
  /// The type of the number in the registers.
  enum Number: String, Sendable { case uint16, int16, uint32, int32, float32 }

  /// A serial port with 8 data bits.
  public struct Serial: Sendable, Hashable {
    public enum Parity: String, Sendable { case none, even, odd }

    public let path: String
    public let baud: UInt32
    public let parity: Parity
    public let stopBits: Int
  }

  /// How the device is reached: over TCP, or over a serial line.
  public enum Place: Sendable, Equatable {
    case tcp(host: String, port: UInt16)
    /// A gateway that passes the frames of its serial line through a TCP connection unchanged.
    case rtuOverTCP(host: String, port: UInt16)
    case rtu(Serial)
  }

  private static let connectDelayMax = Duration.seconds(10)

  public let place: Place
  public let unit: UInt8
  public let table: Table
  /// The address of the coil or the first register as it is in the frame, counted from 0.
  public let address: UInt16
  /// How long the device needs after a connection is opened, before it answers requests.
  public let connectDelay: Duration
  private let number: Number
  private let isLowWordFirst: Bool
  private let writesMultiple: Bool
  /// The bit patterns by which the device says that it has no reading.
  private let noReading: [UInt32]

  init(_ fields: End<V1.Wire.Spec.From.Modbus>) throws(APIError) {
    place = try Self.place(fields)
    unit = UInt8(clamping: fields.spec.unit ?? 1)
    table = Table(rawValue: fields.spec.table.rawValue) ?? .holdingRegister
    address = UInt16(clamping: fields.spec.address)
    number = fields.spec.type.flatMap { Number(rawValue: $0.rawValue) } ?? .uint16
    isLowWordFirst = fields.spec.wordOrder == .lowFirst
    writesMultiple = V1.Wire.Spec.To.Modbus(fields.spec.json).writeMultiple == true
    noReading = try Self.noReading(fields, as: number)
    connectDelay = fields.spec.connectDelay ?? .zero
    if connectDelay > Self.connectDelayMax { throw fields.invalid(.connectDelay, accepted: "at most 10s") }
    if isBit { try fields.refuse(.type, because: "for a single bit") }
    if isBit { try fields.refuse(.noReading, because: "for a single bit") }
    if count == 1 { try fields.refuse(.wordOrder, because: "without a type of 32 bits") }
    if count == 2, address == .max { throw fields.invalid(.address, accepted: "0 to 65534 for two registers") }
  }

  /// Returns the bit patterns of the values in the field `noReading`. Manuals give either the number or the
  /// contents of the registers, such as 0x8000 for -32768, so both forms are accepted. For `float32` a whole number can
  /// be either, and stands for both.
  private static func noReading(_ fields: End<V1.Wire.Spec.From.Modbus>, as number: Number) throws(APIError) -> [UInt32]
  {
    var patterns: [UInt32] = []
    for value in fields.spec[.noReading]?.arrayValue ?? [] {
      let meanings = [number, number.unsigned].compactMap { value.doubleValue.flatMap($0.bits) }
      guard !meanings.isEmpty else {
        throw fields.invalid(.noReading, accepted: "values that fit \(number.rawValue), before scale and offset")
      }
      patterns += meanings
    }
    return patterns
  }

  /// Returns the TCP address or the serial port that the fields name, and throws if they are invalid or mix the two.
  private static func place(_ fields: End<V1.Wire.Spec.From.Modbus>) throws(APIError) -> Place {
    guard let path = fields.spec.serial else {
      guard let host = fields.spec.host, Origin.isHost(host), host.count(where: { $0 == ":" }) != 1 else {
        throw fields.invalid(.host, accepted: "a name or an address, without a port; or serial instead")
      }
      for field in [V1.Wire.Spec.From.Modbus.Field.baud, .parity, .stopBits] {
        try fields.refuse(field, because: "without serial")
      }
      let port = UInt16(clamping: fields.spec.port ?? 502)
      guard fields.spec.framing == .rtu else { return .tcp(host: host, port: port) }
      try checkSerialUnit(fields)
      return .rtuOverTCP(host: host, port: port)
    }
    try fields.refuse(.framing, because: "with serial")
    try fields.refuse(.host, because: "with serial")
    try fields.refuse(.port, because: "with serial")
    let levels = path.split(separator: "/", omittingEmptySubsequences: false).dropFirst()
    guard path.hasPrefix("/dev/"), !levels.contains(where: { $0.isEmpty || $0 == "." || $0 == ".." }),
      !path.utf8.contains(0)
    else {
      throw fields.invalid(.serial, accepted: "a path in /dev, such as /dev/ttyUSB0")
    }
    let speeds: [Int64] = [1200, 2400, 4800, 9600, 19200, 38400, 57600, 115_200, 230_400, 460_800, 921_600]
    guard speeds.contains(fields.spec.baud ?? 9600) else {
      throw fields.invalid(.baud, accepted: speeds.map(String.init).joined(separator: ", "))
    }
    try checkSerialUnit(fields)
    return .rtu(
      Serial(
        path: path, baud: UInt32(fields.spec.baud ?? 9600),
        parity: fields.spec.parity.flatMap { Serial.Parity(rawValue: $0.rawValue) } ?? .none,
        stopBits: Int(fields.spec.stopBits ?? 1)))
  }

  private static func checkSerialUnit(_ fields: End<V1.Wire.Spec.From.Modbus>) throws(APIError) {
    // Nobody answers a broadcast. The standard reserves 248 to 255, but devices are sold with such addresses.
    guard fields.spec.unit != 0 else { throw fields.invalid(.unit, accepted: "1 to 255 on a serial line") }
  }

  /// The host or the serial port.
  public var name: String {
    switch place {
    case .tcp(let host, _), .rtuOverTCP(let host, _): host
    case .rtu(let serial): serial.path
    }
  }

  private var isBit: Bool { table == .coil || table == .discreteInput }
  /// The number of coils or registers that hold the value.
  private var count: UInt16 { number == .uint16 || number == .int16 ? 1 : 2 }

  public var readRequest: [UInt8] {
    let function: UInt8 =
      switch table {
      case .coil: 1
      case .discreteInput: 2
      case .holdingRegister: 3
      case .inputRegister: 4
      }
    return [function] + address.bytes + count.bytes
  }

  /// Returns the value in the answer to ``readRequest``. A float that is not finite is returned as text.
  public func value(in answer: [UInt8]) throws(ModbusError) -> JSON {
    let size = isBit ? 1 : Int(count) * 2
    guard answer.count == 2 + size, answer[0] == readRequest[0], answer[1] == size else { throw ModbusError(answer) }
    if isBit { return .bool(answer[2] & 1 == 1) }
    let bits = ordered(Array(answer[2...])).reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
    switch number {
    case .uint16, .uint32: return .integer(Int64(bits))
    case .int16: return .integer(Int64(Int16(truncatingIfNeeded: bits)))
    case .int32: return .integer(Int64(Int32(truncatingIfNeeded: bits)))
    case .float32:
      // By way of its shortest text, so that 21.3 does not become 21.299999237.
      let float = Float(bitPattern: bits)
      return float.isFinite ? .number(Double("\(float)") ?? Double(float)) : .string("\(float)")
    }
  }

  /// Throws if a result of ``value(in:)`` is one by which the device says that it has no reading.
  public func checkIsReading(_ value: JSON) throws(Misfit) {
    guard let bits = value.doubleValue.flatMap(number.bits), noReading.contains(bits) else { return }
    throw Misfit(value, "means that the device has no reading")
  }

  /// Returns the whole number that is written in place of a value, or `nil` if the value needs no rounding.
  public func rounded(_ value: JSON) -> JSON? {
    guard !isBit, number != .float32, let amount = value.doubleValue, amount != amount.rounded() else { return nil }
    return Int64(exactly: amount.rounded()).map { .integer($0) }
  }

  /// Returns the request that writes a value, and throws if the value does not fit. Numbers are rounded for integer
  /// registers.
  public func writeRequest(_ value: JSON) throws(Misfit) -> [UInt8] {
    guard let amount = value.boolValue.map({ $0 ? 1 : 0 }) ?? value.doubleValue else {
      throw Misfit(value, "is not a number")
    }
    if isBit {
      guard amount == 0 || amount == 1 else { throw Misfit(value, "does not fit a coil") }
      if writesMultiple { return [15] + address.bytes + [0, 1, 1, UInt8(amount)] }
      return [5] + address.bytes + [amount == 1 ? 0xFF : 0, 0]
    }
    guard let bits = number.bits(of: number == .float32 ? amount : amount.rounded()) else {
      throw Misfit(value, "does not fit \(number.rawValue)")
    }
    let high = UInt16(bits >> 16).bytes
    let low = UInt16(truncatingIfNeeded: bits).bytes
    if count == 1, !writesMultiple { return [6] + address.bytes + low }
    let head: [UInt8] = [16] + address.bytes + count.bytes
    let data = count == 1 ? low : ordered(high + low)
    return head + [UInt8(data.count)] + data
  }

  /// Throws unless the answer confirms a write, which a device does by repeating function, address, and value or count.
  public static func confirm(_ answer: [UInt8], ofWrite request: [UInt8]) throws(ModbusError) {
    guard answer.elementsEqual(request.prefix(5)) else { throw ModbusError(answer) }
  }

  /// Swaps the two words of a 32-bit value if the device has the low word first.
  private func ordered(_ bytes: [UInt8]) -> [UInt8] { isLowWordFirst ? Array(bytes[2...] + bytes[..<2]) : bytes }
}

extension ModbusPoint.Number {
  /// The unsigned type of the same width.
  fileprivate var unsigned: Self { self == .int16 || self == .uint16 ? .uint16 : .uint32 }

  /// Returns the contents of the registers for a number, or `nil` if it does not fit.
  fileprivate func bits(of amount: Double) -> UInt32? {
    switch self {
    case .uint16: UInt16(exactly: amount).map { UInt32($0) }
    case .int16: Int16(exactly: amount).map { UInt32(UInt16(bitPattern: $0)) }
    case .uint32: UInt32(exactly: amount)
    case .int32: Int32(exactly: amount).map { UInt32(bitPattern: $0) }
    case .float32: Float(amount).isFinite ? Float(amount).bitPattern : nil
    }
  }
}

/// The header around requests and answers on TCP (MODBUS Messaging on TCP/IP Implementation Guide V1.0b, section 3.1.3).
public enum ModbusFrame {
  /// Returns the request with the header before it.
  public static func wrap(_ request: [UInt8], transaction: UInt16, unit: UInt8) -> [UInt8] {
    let head: [UInt8] = transaction.bytes + [0, 0] + UInt16(request.count + 1).bytes
    return head + [unit] + request
  }

  /// Returns the answer without its header, or `nil` while bytes are missing. Throws if the frame is malformed or
  /// belongs to another transaction.
  public static func unwrap(_ bytes: [UInt8], transaction: UInt16) throws(ModbusError) -> [UInt8]? {
    guard bytes.count >= 7 else { return nil }
    let length = Int(bytes[4]) << 8 | Int(bytes[5])
    guard bytes.starts(with: transaction.bytes + [0, 0]), (3...254).contains(length), bytes.count <= 6 + length else {
      throw .malformed
    }
    return bytes.count == 6 + length ? Array(bytes[7...]) : nil
  }
}

/// The framing on a serial line: the unit before requests and answers, and the CRC behind them (MODBUS over Serial Line
/// V1.02, section 2.5.1).
public enum ModbusSerialFrame {
  public static func wrap(_ request: [UInt8], unit: UInt8) -> [UInt8] {
    [unit] + request + checksum(([unit] + request)[...]).bytes.reversed()
  }

  /// Searches the received bytes for the answer to a request. Serial ports do not show the gaps between frames, and
  /// noise or an echo of the request may come first.
  ///
  /// - Returns: The answer without unit and CRC, or `nil` if the bytes have none yet.
  public static func answer(to request: [UInt8], unit: UInt8, in bytes: [UInt8]) -> [UInt8]? {
    let echo = wrap(request, unit: unit)
    let isRead = request[0] <= 4
    // The echo of a read must not pass for its answer, as it could if its address begins with a 3.
    let first = isRead && bytes.starts(with: echo) ? echo.count : 0
    for start in bytes.indices.dropFirst(first).dropLast(4)
    where bytes[start] == unit && bytes[start + 1] & 0x7F == request[0] {
      let isException = bytes[start + 1] >= 0x80
      let frameLength = isException ? 5 : isRead ? 5 + Int(bytes[start + 2]) : 8
      let end = start + frameLength
      if end <= bytes.count, checksum(bytes[start..<end]) == 0 { return Array(bytes[start + 1..<end - 2]) }
    }
    return nil
  }

  /// Returns the CRC-16 of Modbus, which is 0 for a frame that ends in its correct CRC.
  private static func checksum(_ bytes: ArraySlice<UInt8>) -> UInt16 {
    bytes.reduce(0xFFFF) { checksum, byte in
      (0..<8).reduce(checksum ^ UInt16(byte)) { bits, _ in bits >> 1 ^ (bits & 1) * 0xA001 }
    }
  }
}

public enum ModbusError: Error, Sendable, Equatable, CustomStringConvertible {
  case exception(UInt8)
  case malformed

  /// Creates the error for an unexpected answer: the exception that it reports, or else `malformed`.
  init(_ answer: [UInt8]) { self = answer.count == 2 && answer[0] & 0x80 != 0 ? .exception(answer[1]) : .malformed }

  /// Whether an answer is a gateway's, which says that the unit does not respond.
  public static func isSilence(_ answer: [UInt8]) -> Bool { ModbusError(answer) == .exception(11) }

  public var description: String {
    guard case .exception(let code) = self else { return "the answer is not Modbus, or is for another request" }
    let names: [UInt8: String] = [
      1: "illegal function", 2: "illegal data address", 3: "illegal data value", 4: "device failure", 6: "device busy",
      10: "gateway path unavailable", 11: "the unit behind the gateway does not answer",
    ]
    return "the device responded with exception \(code)" + (names[code].map { " (\($0))" } ?? "")
  }
}

extension UInt16 {
  /// The two bytes in big-endian order.
  fileprivate var bytes: [UInt8] { [UInt8(self >> 8), UInt8(truncatingIfNeeded: self)] }
}
