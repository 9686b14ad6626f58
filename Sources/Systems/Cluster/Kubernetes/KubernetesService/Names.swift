import Bytes
import Crypto
import JSON

/// Names, labels and text as Kubernetes accepts them.
enum Names {
  /// 80 bits of SHA-256, so that no owner can choose a name that collides with that of another.
  static func digest(_ parts: String...) -> String { digest(.array(parts.map(JSON.string))) }
  static func digest(_ json: JSON) -> String { Hex.encode(Digest.sha256(json.bytes(.canonical)).prefix(10)) }

  /// A label of RFC 1035, which every kind of object accepts. Only `identity` makes it unique.
  static func object(_ readable: String, _ identity: String...) -> String {
    let words = readable.utf8.split { !isLetter($0 | 0x20) && !isDigit($0) }
    var stem = words.map { String(decoding: $0, as: UTF8.self).lowercased() }.joined(separator: "-")
    if stem.utf8.first.map(isLetter) != true { stem = "x" + stem }
    stem = String(stem.prefix(42))
    return stem + (stem.hasSuffix("-") ? "" : "-") + digest(.array(identity.map(JSON.string)))
  }

  /// The name itself if it is a label; ours may differ only in case.
  static func label(_ name: String) -> String { isLabel(name) ? name : object(name, name) }

  /// For commands and variables, in which the kubelet replaces `$(NAME)` and `$$`.
  static func literal(_ text: String) -> JSON {
    let dollar = UInt8(ascii: "$")
    return .string(String(decoding: text.utf8.flatMap { $0 == dollar ? [$0, $0] : [$0] }, as: UTF8.self))
  }

  /// RFC 1123.
  static func isLabel(_ text: String) -> Bool {
    (1...63).contains(text.utf8.count) && !text.hasPrefix("-") && !text.hasSuffix("-")
      && text.utf8.allSatisfy { isLetter($0) || isDigit($0) || $0 == UInt8(ascii: "-") }
  }

  static func isDomain(_ text: String) -> Bool {
    text.utf8.count <= 253
      && text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { isLabel("\($0)") }
  }

  private static func isLetter(_ byte: UInt8) -> Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) }
  private static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }
}

extension JSON {
  /// `nil` for an empty list, which the API server would drop.
  static func list(_ items: [JSON]) -> JSON? { items.isEmpty ? nil : .array(items) }

  init(strings: [String: String]) {
    self = .object(
      JSONObject(uniqueMembers: strings.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) }))
  }
}

extension JSON? {
  var fields: [JSONObject.Member] { self?.objectValue?.members ?? [] }
}
