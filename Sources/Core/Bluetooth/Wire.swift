/// Returns a 16-bit number in little-endian order, as Bluetooth sends it.
func wire(_ number: Int) -> [UInt8] { [UInt8(truncatingIfNeeded: number), UInt8(truncatingIfNeeded: number >> 8)] }

extension [UInt8] {
  /// Returns the little-endian 16-bit number at `offset`. The caller has checked the length.
  func number(at offset: Int) -> Int { Int(self[offset]) | Int(self[offset + 1]) << 8 }

  /// Returns up to `count` bytes from `offset` on, which may be the end.
  func part(from offset: Int, count: Int = .max) -> [UInt8] { Array(self[offset...].prefix(count)) }

  /// The bytes in the opposite order. Packets are little-endian, but the functions of pairing are big-endian.
  var swapped: [UInt8] { reversed() }

  static func zeros(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }
}

/// Concatenates the fields of a packet.
func joined(_ fields: [UInt8]...) -> [UInt8] {
  var bytes: [UInt8] = []
  for field in fields { bytes += field }
  return bytes
}

/// The address of a Bluetooth LE device.
public struct BluetoothAddress: Equatable, Sendable {
  public var isRandom: Bool
  /// Six bytes in little-endian order.
  public var bytes: [UInt8]

  public init(isRandom: Bool, bytes: [UInt8]) {
    self.isRandom = isRandom
    self.bytes = bytes
  }

  /// Reads the type and the six bytes at `offset`. The caller has checked the length.
  init(in packet: [UInt8], at offset: Int) {
    self.init(isRandom: packet[offset] & 1 == 1, bytes: packet.part(from: offset + 1, count: 6))
  }

  var type: UInt8 { isRandom ? 1 : 0 }

  /// The address as it is printed, such as `C0:11:22:33:44:55`.
  public var text: [UInt8] {
    var text: [UInt8] = []
    for byte in bytes.swapped {
      if !text.isEmpty { text.append(UInt8(ascii: ":")) }
      for digit in [byte >> 4, byte & 15] { text.append(digit < 10 ? 0x30 + digit : 0x37 + digit) }
    }
    return text
  }
}

/// The UUID of a service or an attribute.
public struct BluetoothUUID: Equatable, Sendable {
  /// The last 12 bytes of the Bluetooth Base UUID, in little-endian order.
  private static var base: [UInt8] { [0xFB, 0x34, 0x9B, 0x5F, 0x80, 0, 0, 0x80, 0, 0x10, 0, 0] }

  /// Two bytes if the UUID has a 16-bit form, and otherwise 16 bytes, in little-endian order.
  let bytes: [UInt8]

  public init(_ assignedNumber: UInt16) { bytes = wire(Int(assignedNumber)) }

  /// Whether it is in the range that the Bluetooth SIG has for its services.
  var isStandardService: Bool { bytes.count == 2 && bytes[1] == 0x18 }

  /// Whether it is the type of a declaration or a descriptor. A characteristic with it could pose as other services.
  public var isStructural: Bool { bytes.count == 2 && (bytes[1] == 0x28 || bytes[1] == 0x29) }

  /// Reads a UUID of 2 or 16 bytes in little-endian order.
  init?(wire bytes: [UInt8]) {
    guard bytes.count == 2 || bytes.count == 16 else { return nil }
    let hasShortForm = bytes.starts(with: Self.base) && bytes.number(at: 14) == 0
    self.bytes = hasShortForm ? bytes.part(from: 12, count: 2) : bytes
  }

  /// Reads a UUID from its 16 bytes in the order in which they are printed.
  public init?(printed bytes: [UInt8]) {
    guard bytes.count == 16 else { return nil }
    self.init(wire: bytes.swapped)
  }

  /// Reads 32 hexadecimal digits in groups of 8, 4, 4, 4 and 12.
  public init?(text: [UInt8]) {
    guard text.count == 36 else { return nil }
    var digits: [UInt8] = []
    for (index, character) in text.enumerated() {
      if index == 8 || index == 13 || index == 18 || index == 23 {
        guard character == UInt8(ascii: "-") else { return nil }
      } else if character &- 0x30 < 10 {
        digits.append(character - 0x30)
      } else {
        guard (character | 0x20) &- 0x61 < 6 else { return nil }
        digits.append((character | 0x20) - 0x57)
      }
    }
    self.init(printed: (0..<16).map { digits[2 * $0] << 4 | digits[2 * $0 + 1] })
  }
}
