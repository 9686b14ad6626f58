import Bytes
import JSON

/// Reads what ``MessageEncoder`` has written.
struct MessageDecoder: Decoder, SingleValueDecodingContainer, Sendable {
  let json: JSON
  let descriptors: [Descriptor]

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  /// Returns a decoder for a nested value.
  private func decoder(_ json: JSON) -> MessageDecoder { MessageDecoder(json: json, descriptors: descriptors) }

  private func require<Value>(_ value: Value?) throws -> Value {
    guard let value else { throw ChildError("a message has \(json.typeName) for \(Value.self)") }
    return value
  }

  func decodeNil() -> Bool { json.isNull }
  func decode(_ type: Bool.Type) throws -> Bool { try require(json.boolValue) }
  func decode(_ type: String.Type) throws -> String { try require(json.stringValue) }
  func decode(_ type: Double.Type) throws -> Double { try require(json.doubleValue) }
  func decode(_ type: Float.Type) throws -> Float { Float(try require(json.doubleValue)) }

  func decode<Number: FixedWidthInteger & Decodable>(_ type: Number.Type) throws -> Number {
    try require(
      json.integerValue.flatMap { Number.bitWidth == 64 ? Number(truncatingIfNeeded: $0) : Number(exactly: $0) })
  }

  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    if type == [UInt8].self { return try require(Base64.decode(decode(String.self)) as? Value) }
    guard type == Descriptor.self else { return try Value(from: self) }
    return try require(descriptors.dropFirst(Int(decode(UInt8.self))).first as? Value)
  }

  func container<Key>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    let members = try require(json.objectValue).members.lazy.map { ($0.name, $0.value) }
    return KeyedDecodingContainer(Object(owner: self, members: Dictionary(members) { $1 }))
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    List(owner: self, rest: try require(json.arrayValue)[...])
  }
  func singleValueContainer() -> any SingleValueDecodingContainer { self }

  private struct List: UnkeyedDecodingContainer {
    let owner: MessageDecoder
    var rest: ArraySlice<JSON>
    var codingPath: [any CodingKey] { [] }
    var count: Int? { rest.endIndex }
    var currentIndex: Int { rest.startIndex }
    var isAtEnd: Bool { rest.isEmpty }

    private mutating func next() throws -> MessageDecoder { owner.decoder(try owner.require(rest.popFirst())) }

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

    private subscript(key: Key) -> MessageDecoder { owner.decoder(members[key.stringValue] ?? .null) }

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
