import Automata
import Bytes
import DataItems

/// Writes the fields of a message: in order and without names for the binary form, as members of a map for the others.
struct FieldWriter {
  let isNamed: Bool
  var binary = ByteWriter()
  var members: [DataItem.Member] = []
  /// Whether a text or a list was too long for its length field.
  var hasOverflowed = false

  @inline(never) mutating func number(_ name: StaticString, _ value: UInt64, width: Int) {
    if isNamed { return item(name, .integer(Int64(bitPattern: value))) }
    for index in (0..<width).reversed() { binary.put(UInt8(truncatingIfNeeded: value >> UInt64(8 * index))) }
  }

  mutating func put<Number: FixedWidthInteger & UnsignedInteger>(_ name: StaticString, _ value: Number) {
    number(name, UInt64(value), width: Number.bitWidth / 8)
  }

  mutating func flag(_ name: StaticString, _ value: Bool) { isNamed ? item(name, .bool(value)) : binary.put(value) }

  mutating func optional<Number: FixedWidthInteger & UnsignedInteger>(_ name: StaticString, _ value: Number?) {
    if !isNamed { binary.put(value != nil) }
    if let value { put(name, value) }
  }

  @inline(never) mutating func text(_ name: StaticString, _ text: [UInt8]) {
    if isNamed { return item(name, .text(text)) }
    if text.count > 0xFFFF { hasOverflowed = true }
    binary.put16(text)
  }

  mutating func bytes(_ name: StaticString, _ bytes: [UInt8]) {
    isNamed ? item(name, .bytes(bytes)) : text(name, bytes)
  }

  /// Bytes up to the end of the message.
  mutating func rest(_ name: StaticString, _ bytes: [UInt8]) {
    isNamed ? item(name, .bytes(bytes)) : binary.put(raw: bytes)
  }

  /// In the binary form CBOR, up to the end of the message.
  @inline(never) mutating func item(_ name: StaticString, _ item: DataItem) {
    isNamed ? members.append(DataItem.Member([UInt8](name), item)) : binary.put(raw: CBOR.encode(item))
  }

  mutating func value(_ value: AutomatonValue) {
    put("valueType", value.type.rawValue)
    switch value {
    case .void: break
    case .bool(let value): flag("value", value)
    case .int32(let value): number("value", UInt64(bitPattern: Int64(value)), width: 4)
    case .int64(let value): put("value", UInt64(bitPattern: value))
    case .float32(let value): isNamed ? item("value", .number(Double(value))) : binary.put(value)
    case .float64(let value): isNamed ? item("value", .number(value)) : binary.put(value)
    case .string(let value): text("value", value)
    case .binary(let value): bytes("value", value)
    }
  }

  mutating func list(_ name: StaticString, count: Int, _ write: (Int, inout FieldWriter) -> Void) {
    if count > 0xFFFF { hasOverflowed = true }
    if isNamed { return item(name, .list((0..<count).map { index in Self.map { write(index, &$0) } })) }
    binary.put(UInt16(truncatingIfNeeded: count))
    for index in 0..<count { write(index, &self) }
  }

  /// Fields at the end of a message that may be absent as a whole.
  mutating func trailer(_ name: StaticString, _ write: (inout FieldWriter) -> Void) {
    if isNamed { return item(name, Self.map(write)) }
    binary.put(true)
    write(&self)
  }

  private static func map(_ write: (inout FieldWriter) -> Void) -> DataItem {
    var writer = FieldWriter(isNamed: true)
    write(&writer)
    return .map(writer.members)
  }
}

/// The counterpart of ``FieldWriter``. After an error it returns zeros, so that callers check once at the end.
struct FieldReader {
  private var binary: SteadyReader
  private let size: Int
  /// `nil` in the binary form.
  private var named: DataItem?

  init(binary bytes: [UInt8]) {
    binary = SteadyReader(bytes)
    size = bytes.count
  }

  init(named item: DataItem) {
    self.init(binary: [])
    named = item
  }

  var isBroken: Bool { binary.isBroken }

  /// Whether a field that may be absent is there.
  func has(_ name: StaticString) -> Bool { named.map { $0[name] != .null } ?? !binary.isAtEnd }

  private mutating func required<Value>(_ value: Value?, or fallback: Value) -> Value {
    binary.require(value != nil)
    return value ?? fallback
  }

  @inline(never) private mutating func number(_ name: StaticString, width: Int) -> UInt64 {
    guard let named else { return binary.number(width) }
    let value = UInt64(bitPattern: required(named[name].integer, or: 0))
    binary.require(value >> UInt64(8 * width) == 0)
    return value
  }

  mutating func get<Number: FixedWidthInteger & UnsignedInteger>(_ name: StaticString) -> Number {
    Number(truncatingIfNeeded: number(name, width: Number.bitWidth / 8))
  }

  mutating func flag(_ name: StaticString) -> Bool {
    guard let named else { return binary.flag() }
    return required(named[name].bool, or: false)
  }

  mutating func optional<Number: FixedWidthInteger & UnsignedInteger>(_ name: StaticString) -> Number? {
    guard has(name), named != nil || binary.flag() else { return nil }
    return get(name) as Number
  }

  @inline(never) mutating func text(_ name: StaticString) -> [UInt8] {
    guard let named else { return binary.take(Int(binary.u16())) }
    return required(named[name].text, or: [])
  }

  mutating func bytes(_ name: StaticString) -> [UInt8] {
    guard let named else { return text(name) }
    return required(named[name].bytes, or: [])
  }

  mutating func rest(_ name: StaticString) -> [UInt8] { named == nil ? binary.take(size - binary.offset) : bytes(name) }

  mutating func item(_ name: StaticString) -> DataItem {
    if let named { return named[name] }
    let item = try? CBOR.decode(rest(name))
    return required(item, or: .null)
  }

  mutating func value() -> AutomatonValue {
    switch ValueType(rawValue: get("valueType")) {
    case .void: return .void
    case .bool: return .bool(flag("value"))
    case .int32:
      guard let named else { return .int32(Int32(bitPattern: binary.u32())) }
      return .int32(required(named["value"].integer.flatMap { Int32(exactly: $0) }, or: 0))
    case .int64: return .int64(Int64(bitPattern: get("value")))
    case .float32:
      guard let named else { return .float32(Float(bitPattern: binary.u32())) }
      return .float32(Float(required(named["value"].number, or: 0)))
    case .float64:
      guard let named else { return .float64(Double(bitPattern: binary.number(8))) }
      return .float64(required(named["value"].number, or: 0))
    case .string: return .string(text("value"))
    case .binary: return .binary(bytes("value"))
    case .table, nil: return required(nil, or: .void)
    }
  }

  /// Reads a list; none at all is an empty one.
  mutating func list(_ name: StaticString, _ read: (inout FieldReader) -> Void) {
    guard has(name) else { return }
    guard let named else {
      for _ in 0..<binary.count(each: 2) where !isBroken { read(&self) }
      return
    }
    for element in required(named[name].list, or: []) where !isBroken { within(element, read) }
  }

  mutating func trailer(_ name: StaticString, _ read: (inout FieldReader) -> Void) {
    guard has(name) else { return }
    if let named { within(named[name], read) } else if binary.flag() { read(&self) }
  }

  private mutating func within(_ item: DataItem, _ read: (inout FieldReader) -> Void) {
    let outer = named
    named = item
    read(&self)
    named = outer
  }
}
