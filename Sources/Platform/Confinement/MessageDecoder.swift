import Bytes
import JSON

/// Reads what ``MessageEncoder`` has written.
struct MessageDecoder: Decoder, SingleValueDecodingContainer, Sendable {
  let json: JSON
  let descriptors: [Descriptor]

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  private func part(_ json: JSON) -> MessageDecoder { MessageDecoder(json: json, descriptors: descriptors) }

  private func expect<Value>(_ value: Value?) throws -> Value {
    guard let value else { throw ChildError("a message has \(json.typeName) for \(Value.self)") }
    return value
  }

  func decodeNil() -> Bool { json.isNull }
  func decode(_ type: Bool.Type) throws -> Bool { try expect(json.boolValue) }
  func decode(_ type: String.Type) throws -> String { try expect(json.stringValue) }
  func decode(_ type: Double.Type) throws -> Double { try expect(json.doubleValue) }
  func decode(_ type: Float.Type) throws -> Float { Float(try expect(json.doubleValue)) }

  func decode<Number: FixedWidthInteger & Decodable>(_ type: Number.Type) throws -> Number {
    try expect(
      json.integerValue.flatMap { Number.bitWidth == 64 ? Number(truncatingIfNeeded: $0) : Number(exactly: $0) })
  }

  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    if type == [UInt8].self { return try expect(Base64.decode(decode(String.self)) as? Value) }
    guard type == Descriptor.self else { return try Value(from: self) }
    return try expect(descriptors.dropFirst(Int(decode(UInt8.self))).first as? Value)
  }

  func container<Key>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    let members = try expect(json.objectValue).members.lazy.map { ($0.name, $0.value) }
    return KeyedDecodingContainer(Object(owner: self, members: Dictionary(members) { $1 }))
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    List(owner: self, rest: try expect(json.arrayValue)[...])
  }
  func singleValueContainer() -> any SingleValueDecodingContainer { self }

  private struct List: UnkeyedDecodingContainer {
    let owner: MessageDecoder
    var rest: ArraySlice<JSON>
    var codingPath: [any CodingKey] { [] }
    var count: Int? { rest.endIndex }
    var currentIndex: Int { rest.startIndex }
    var isAtEnd: Bool { rest.isEmpty }

    private mutating func next() throws -> MessageDecoder { owner.part(try owner.expect(rest.popFirst())) }

    mutating func decodeNil() throws -> Bool { try rest.first?.isNull == true && next().decodeNil() }
    mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try next().decode(type) }
    mutating func nestedContainer<Key>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
      try next().container(keyedBy: type)
    }
    mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer { try next().unkeyedContainer() }
    mutating func superDecoder() throws -> any Decoder { try next() }
  }

  private struct Object<Key: CodingKey>: KeyedDecodingContainerProtocol {
    let owner: MessageDecoder
    let members: [String: JSON]
    var codingPath: [any CodingKey] { [] }
    var allKeys: [Key] { members.keys.compactMap(Key.init(stringValue:)) }

    private subscript(key: Key) -> MessageDecoder { owner.part(members[key.stringValue] ?? .null) }

    func contains(_ key: Key) -> Bool { members.keys.contains(key.stringValue) }
    func decodeNil(forKey key: Key) -> Bool { self[key].decodeNil() }
    func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value { try self[key].decode(type) }
    func nestedContainer<Inner>(keyedBy type: Inner.Type, forKey key: Key) throws -> KeyedDecodingContainer<Inner> {
      try self[key].container(keyedBy: type)
    }
    func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
      try self[key].unkeyedContainer()
    }
    func superDecoder() -> any Decoder { owner }
    func superDecoder(forKey key: Key) -> any Decoder { self[key] }
  }
}
