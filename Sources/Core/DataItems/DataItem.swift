/// A value in the data model that JSON, CBOR and MessagePack share. Texts are UTF-8, which keeps Unicode tables out of
/// firmware.
public enum DataItem: Sendable, Equatable {
  public struct Member: Sendable, Equatable {
    public var name: [UInt8]
    public var value: DataItem

    public init(_ name: [UInt8], _ value: DataItem) {
      self.name = name
      self.value = value
    }
  }

  case null
  case bool(Bool)
  case integer(Int64)
  case number(Double)
  case text([UInt8])
  case bytes([UInt8])
  case list([DataItem])
  case map([Member])

  /// The member of a map; `null` if there is none.
  public subscript(name: StaticString) -> DataItem {
    name.withUTF8Buffer { name in members?.first { $0.name.elementsEqual(name) }?.value } ?? .null
  }

  public var bool: Bool? { if case .bool(let value) = self { value } else { nil } }
  public var integer: Int64? { if case .integer(let value) = self { value } else { nil } }
  public var number: Double? { if case .number(let value) = self { value } else { integer.map { Double($0) } } }
  public var text: [UInt8]? { if case .text(let value) = self { value } else { nil } }
  public var bytes: [UInt8]? { if case .bytes(let value) = self { value } else { nil } }
  public var list: [DataItem]? { if case .list(let value) = self { value } else { nil } }
  public var members: [Member]? { if case .map(let value) = self { value } else { nil } }
}

extension DataItem: ExpressibleByDictionaryLiteral, ExpressibleByStringLiteral {
  public init(dictionaryLiteral members: (StaticString, DataItem)...) {
    self = .map(members.map { Member([UInt8]($0.0), $0.1) })
  }

  public init(stringLiteral text: StaticString) { self = .text([UInt8](text)) }
}

extension [UInt8] {
  /// The UTF-8 of a literal.
  @_disfavoredOverload public init(_ text: StaticString) { self = text.withUTF8Buffer { Array($0) } }
}
