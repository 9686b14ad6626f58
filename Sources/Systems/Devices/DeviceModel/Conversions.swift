import Bytes
import DataItems
import JSON

extension DataItem {
  /// Invalid UTF-8 is replaced.
  public var string: String? { text.map { String(decoding: $0, as: UTF8.self) } }

  public init(text: String) { self = .text(Array(text.utf8)) }

  /// Bytes become hexadecimal text, and numbers that are not finite `null`.
  public var json: JSON {
    switch self {
    case .null: .null
    case .bool(let value): .bool(value)
    case .integer(let value): .integer(value)
    case .number(let value): value.isFinite ? .number(value) : .null
    case .text(let text): .string(String(decoding: text, as: UTF8.self))
    case .bytes(let bytes): .string(Hex.encode(bytes))
    case .list(let items): .array(items.map(\.json))
    case .map(let members):
      .object(members.reduce(into: [:]) { $0[String(decoding: $1.name, as: UTF8.self)] = $1.value.json })
    }
  }
}
