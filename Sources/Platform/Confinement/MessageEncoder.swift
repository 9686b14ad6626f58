import Bytes
import JSON

/// Turns a value into JSON, without Foundation. Bytes become Base64, and descriptors their index in a list.
final class MessageEncoder: Encoder {
  final class Attached { var descriptors: [Descriptor] = [] }

  let attached: Attached
  /// For an object or array, an empty one.
  private var value = JSON.null
  private var parts: [(name: String, encoder: MessageEncoder)] = []

  init(_ attached: Attached = Attached()) { self.attached = attached }

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  var json: JSON {
    switch value {
    case .array: .array(parts.map(\.encoder.json))
    case .object: .object(JSONObject(uniqueMembers: parts.map { .init($0.name, $0.encoder.json) }))
    default: value
    }
  }

  func put<Value: Encodable>(_ item: Value) throws {
    if Value.self == [UInt8].self, let bytes = item as? [UInt8] {
      value = .string(Base64.encode(bytes))
    } else if Value.self == Descriptor.self, let descriptor = item as? Descriptor {
      value = .integer(Int64(attached.descriptors.count))
      attached.descriptors.append(descriptor)
    } else {
      try item.encode(to: self)
    }
  }

  private func part(_ name: String = "") -> MessageEncoder {
    let encoder = MessageEncoder(attached)
    parts.append((name, encoder))
    return encoder
  }

  func container<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    value = [:]
    return KeyedEncodingContainer(Object(owner: self))
  }

  func unkeyedContainer() -> any UnkeyedEncodingContainer {
    value = []
    return List(owner: self)
  }

  func singleValueContainer() -> any SingleValueEncodingContainer { Scalar(owner: self) }

  private struct Scalar: SingleValueEncodingContainer {
    let owner: MessageEncoder
    var codingPath: [any CodingKey] { [] }

    func encodeNil() {}
    func encode(_ item: Bool) { owner.value = .bool(item) }
    func encode(_ item: String) { owner.value = .string(item) }
    func encode(_ item: Double) { owner.value = .number(item) }
    func encode(_ item: Float) { owner.value = .number(Double(item)) }
    func encode(_ item: some FixedWidthInteger & Encodable) { owner.value = .integer(Int64(truncatingIfNeeded: item)) }
    func encode(_ item: some Encodable) throws { try owner.put(item) }
  }

  private struct List: UnkeyedEncodingContainer {
    let owner: MessageEncoder
    var codingPath: [any CodingKey] { [] }
    var count: Int { owner.parts.count }

    func encodeNil() { _ = owner.part() }
    func encode(_ item: some Encodable) throws { try owner.part().put(item) }
    func nestedContainer<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
      owner.part().container(keyedBy: type)
    }
    func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { owner.part().unkeyedContainer() }
    func superEncoder() -> any Encoder { owner.part() }
  }

  private struct Object<Key: CodingKey>: KeyedEncodingContainerProtocol {
    let owner: MessageEncoder
    var codingPath: [any CodingKey] { [] }

    func encodeNil(forKey key: Key) { _ = owner.part(key.stringValue) }
    func encode(_ item: some Encodable, forKey key: Key) throws { try owner.part(key.stringValue).put(item) }
    func nestedContainer<Inner>(keyedBy type: Inner.Type, forKey key: Key) -> KeyedEncodingContainer<Inner> {
      owner.part(key.stringValue).container(keyedBy: type)
    }
    func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer {
      owner.part(key.stringValue).unkeyedContainer()
    }
    func superEncoder() -> any Encoder { owner }
    func superEncoder(forKey key: Key) -> any Encoder { owner.part(key.stringValue) }
  }
}
