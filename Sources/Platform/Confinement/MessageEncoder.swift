import Bytes
import JSON

/// Encodes a value as JSON, without Foundation. Bytes become Base64, and a descriptor becomes its index in a list.
final class MessageEncoder: Encoder {
  /// The descriptors of a message, which all of its nested encoders share.
  final class Attachments { var descriptors: [Descriptor] = [] }

  let attachments: Attachments
  /// The encoded scalar. For an object or array it is an empty one, and the contents are in `children`.
  private var value = JSON.null
  private var children: [(name: String, encoder: MessageEncoder)] = []

  init(_ attachments: Attachments = Attachments()) { self.attachments = attachments }

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  var json: JSON {
    switch value {
    case .array: .array(children.map(\.encoder.json))
    case .object: .object(JSONObject(uniqueMembers: children.map { .init($0.name, $0.encoder.json) }))
    default: value
    }
  }

  /// Encodes a value, with the special forms for bytes and descriptors.
  func put<Value: Encodable>(_ item: Value) throws {
    if Value.self == [UInt8].self, let bytes = item as? [UInt8] {
      value = .string(Base64.encode(bytes))
    } else if Value.self == Descriptor.self, let descriptor = item as? Descriptor {
      value = .integer(Int64(attachments.descriptors.count))
      attachments.descriptors.append(descriptor)
    } else {
      try item.encode(to: self)
    }
  }

  private func addChild(_ name: String = "") -> MessageEncoder {
    let encoder = MessageEncoder(attachments)
    children.append((name, encoder))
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
    var count: Int { owner.children.count }

    func encodeNil() { _ = owner.addChild() }
    func encode(_ item: some Encodable) throws { try owner.addChild().put(item) }
    func nestedContainer<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
      owner.addChild().container(keyedBy: type)
    }
    func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { owner.addChild().unkeyedContainer() }
    func superEncoder() -> any Encoder { owner.addChild() }
  }

  private struct Object<Key: CodingKey>: KeyedEncodingContainerProtocol {
    let owner: MessageEncoder
    var codingPath: [any CodingKey] { [] }

    func encodeNil(forKey key: Key) { _ = owner.addChild(key.stringValue) }
    func encode(_ item: some Encodable, forKey key: Key) throws { try owner.addChild(key.stringValue).put(item) }
    func nestedContainer<Inner>(keyedBy type: Inner.Type, forKey key: Key) -> KeyedEncodingContainer<Inner> {
      owner.addChild(key.stringValue).container(keyedBy: type)
    }
    func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer {
      owner.addChild(key.stringValue).unkeyedContainer()
    }
    func superEncoder() -> any Encoder { owner }
    func superEncoder(forKey key: Key) -> any Encoder { owner.addChild(key.stringValue) }
  }
}
