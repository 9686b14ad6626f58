import DataItems
import JSON
import Model

/// Encodes and decodes Aura Swarm's records, which are maps of text, numbers and null, in the order of their fields.
extension CBOR {
  static func encode(record: JSON) -> [UInt8] { encode(item(record)) }

  private static func item(_ json: JSON) -> DataItem {
    switch json {
    case .integer(let number): .integer(number)
    case .string(let text): .text(Array(text.utf8))
    case .object(let object): .map(object.members.map { .init(Array($0.name.utf8), item($0.value)) })
    default: .null
    }
  }

  /// Decodes a map, such as a session, and returns its members that are text. Returns `nil` if the bytes are not a map.
  static func texts(_ bytes: [UInt8]) -> [String: String]? {
    (try? decode(bytes))?.members?.reduce(into: [:]) { texts, member in
      texts[String(decoding: member.name, as: UTF8.self)] = member.value.text.flatMap {
        String(validating: $0, as: UTF8.self)
      }
    }
  }
}

extension Timestamp {
  /// The time as Aura Swarm writes it, which leaves out a fraction that is zero.
  var platformText: JSON { .string(description.replacing(".000Z", with: "Z")) }
}
