import Bytes

/// Bounds on what a decoder builds from outside bytes. Texts and byte strings are bounded by the input.
public struct ItemLimits: Sendable {
  /// Lists and maps inside each other.
  public var depth: Int
  /// Values in all, names of members included. Each takes about 32 bytes of memory.
  public var items: Int
  /// In CBOR, an integer may stand for a name, as in SenML; it is read as its decimal text.
  public var allowsNumbersAsNames = false

  public init(depth: Int = 16, items: Int = 8192) {
    self.depth = depth
    self.items = items
  }
}

public enum ItemError: Error, Sendable, Equatable {
  case truncated
  /// Not valid in the format, or outside the data model, such as a name that is not a text.
  case malformed(offset: Int)
  case tooDeep
  case tooManyItems
  case trailingBytes(offset: Int)
}

/// What the three decoders share: the position, and what is left of the limits.
struct ItemReader {
  let bytes: [UInt8]
  var offset = 0
  var left: ItemLimits

  var next: UInt8? { offset < bytes.count ? bytes[offset] : nil }
  /// The error for the byte that was read last.
  var malformed: ItemError { .malformed(offset: max(0, offset - 1)) }

  mutating func byte() throws(ItemError) -> UInt8 {
    guard let next else { throw .truncated }
    offset += 1
    return next
  }

  mutating func skip(_ byte: UInt8) -> Bool {
    guard next == byte else { return false }
    offset += 1
    return true
  }

  mutating func number(width: Int) throws(ItemError) -> UInt64 {
    var value: UInt64 = 0
    for _ in 0..<width { value = value << 8 | UInt64(try byte()) }
    return value
  }

  mutating func take(_ count: UInt64) throws(ItemError) -> [UInt8] {
    guard count <= UInt64(bytes.count - offset) else { throw .truncated }
    defer { offset += Int(count) }
    return Array(bytes[offset..<offset + Int(count)])
  }

  mutating func countItem() throws(ItemError) {
    guard left.items > 0 else { throw .tooManyItems }
    left.items -= 1
  }

  mutating func enter() throws(ItemError) {
    guard left.depth > 0 else { throw .tooDeep }
    left.depth -= 1
  }

  mutating func leave() { left.depth += 1 }

  func requireEnd() throws(ItemError) { if next != nil { throw .trailingBytes(offset: offset) } }
}

extension DataItem {
  /// Beyond the range of `integer`, the nearest `number`.
  init(unsigned value: UInt64) { self = Int64(exactly: value).map { .integer($0) } ?? .number(Double(value)) }
}

extension ByteWriter {
  mutating func put(_ head: UInt8, _ value: UInt64, width: Int) {
    put(head)
    for index in (0..<width).reversed() { put(UInt8(truncatingIfNeeded: value >> UInt64(8 * index))) }
  }
}
