import JSON
import Model

/// The part of CBOR (RFC 8949) that Aura Swarm's records use: maps in the order of their fields, text, unsigned numbers, null.
enum CBOR {
  private static let null: UInt8 = 0xf6

  static func encode(_ json: JSON) -> [UInt8] {
    switch json {
    case .integer(let number): head(0, Int(number))
    case .string(let text): head(3, text.utf8.count) + text.utf8
    case .object(let object):
      head(5, object.count) + object.members.flatMap { encode(.string($0.name)) + encode($0.value) }
    default: [null]
    }
  }

  private static func head(_ major: UInt8, _ number: Int) -> [UInt8] {
    guard number >= 24 else { return [major << 5 | UInt8(clamping: number)] }
    let size = (0..<3).first { number >> (8 << $0) == 0 } ?? 3
    return [major << 5 | UInt8(24 + size)]
      + (0..<1 << size).reversed().map { UInt8(truncatingIfNeeded: number >> ($0 * 8)) }
  }

  /// Reads a small map of short texts, as a session is; nulls are left out.
  static func texts(_ bytes: [UInt8]) -> [String: String]? {
    var (rest, texts) = (bytes.dropFirst(), [String: String]())
    func text() -> String? {
      guard let head = rest.popFirst(), (0x60...0x78).contains(head),
        let count = head == 0x78 ? rest.popFirst() : head - 0x60, rest.count >= count
      else { return nil }
      defer { rest.removeFirst(Int(count)) }
      return String(validating: rest.prefix(Int(count)), as: UTF8.self)
    }
    guard let head = bytes.first, (0xa0..<0xb8).contains(head) else { return nil }
    for _ in 0xa0..<head {
      guard let name = text() else { return nil }
      let isNull = rest.first == null
      texts[name] = text()
      guard isNull || texts[name] != nil else { return nil }
    }
    return texts
  }
}

extension Timestamp {
  /// Aura Swarm leaves out a fraction that is zero.
  var platformText: JSON { .string(description.replacing(".000Z", with: "Z")) }
}
