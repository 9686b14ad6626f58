import JSON

/// A statechart in SCXML, or the configuration of a machine of XState 4 or 5 in JSON, as the document of an automaton.
public struct ImportedStatechart: Sendable {
  public struct Refusal: Error, Sendable, Equatable {
    public var text: String

    init(_ text: String) { self.text = text }
  }

  static let bytesMax = 16 << 20

  /// YAML. The notes head it as comments, so that they stay with it.
  public let text: String
  /// What could not be carried over, or behaves differently.
  public let notes: [String]

  /// - Parameter path: names a chart that has no name.
  /// - Returns: `nil` if the file is in neither format.
  public static func read(_ bytes: [UInt8], path: String) throws(Refusal) -> ImportedStatechart? {
    guard bytes.count <= bytesMax else { return nil }
    let text = utf8(bytes)
    let file = String(path.split(separator: "/").last ?? "")
    let name = file.lastIndex(of: ".").map { String(file[..<$0]) } ?? file
    let chart: Chart
    switch text.first(where: { $0 > 0x20 }) {
    case UInt8(ascii: "<"): chart = try SCXMLReader.chart(XMLElement.root(of: text), name: name)
    case UInt8(ascii: "{"), UInt8(ascii: "/"):
      func has(_ key: String) -> Bool { text.indices.contains { text[$0...].starts(with: key.utf8) } }
      guard let json = try? JSON.parse(withoutComments(text), limits: JSONLimits(sizeMax: bytesMax)) else {
        // A document in YAML's flow style is no JSON either.
        guard has("\"states\""), !has("automata") else { return nil }
        throw Refusal("It is not valid JSON; look for trailing commas, keys without quotes, and functions.")
      }
      guard json["states"]?.objectValue != nil, json["automata"] == nil else { return nil }
      chart = try XStateReader.chart(json, name: name)
    default: return nil
    }
    return ImportedStatechart(text: chart.document, notes: chart.notes)
  }

  /// Configurations are often copied from JavaScript, with its comments.
  private static func withoutComments(_ text: [UInt8]) -> [UInt8] {
    var kept: [UInt8] = []
    var rest = text[...]
    var isInString = false
    while let byte = rest.first {
      if !isInString, rest.starts(with: "//".utf8) {
        rest = rest.drop(while: { $0 != UInt8(ascii: "\n") && $0 != UInt8(ascii: "\r") })
      } else if !isInString, rest.starts(with: "/*".utf8) {
        let inside = rest.indices.dropFirst(2)
        guard let end = inside.first(where: { text[$0...].starts(with: "*/".utf8) }) else { return text }
        kept.append(UInt8(ascii: " "))
        rest = text[(end + 2)...]
      } else {
        if byte == UInt8(ascii: "\"") { isInString.toggle() }
        let count = byte == UInt8(ascii: "\\") ? 2 : 1
        kept.append(contentsOf: rest.prefix(count))
        rest = rest.dropFirst(count)
      }
    }
    return kept
  }

  /// From UTF-8, UTF-16 with a byte order mark, or else Latin-1.
  private static func utf8(_ bytes: [UInt8]) -> [UInt8] {
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return Array(bytes[3...]) }
    if bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF]) {
      let high = bytes[0] == 0xFF ? 1 : 0
      let units = (1..<bytes.count / 2).map { UInt16(bytes[2 * $0 + high]) << 8 | UInt16(bytes[2 * $0 + 1 - high]) }
      return Array(String(decoding: units, as: UTF16.self).utf8)
    }
    guard !String(decoding: bytes, as: UTF8.self).utf8.elementsEqual(bytes) else { return bytes }
    return Array(String(decoding: bytes.map { UInt16($0) }, as: UTF16.self).utf8)
  }
}

typealias Refusal = ImportedStatechart.Refusal

extension String {
  init(bytes: some Collection<UInt8>) { self.init(decoding: bytes, as: UTF8.self) }

  /// What stands between white space and control characters.
  var words: [String] { utf8.split { $0 <= 0x20 || $0 == 0x7F }.map { String(bytes: $0) } }

  var oneLine: String {
    let scalars = unicodeScalars.map { [0x85, 0x2028, 0x2029, 0xFEFF].contains($0.value) ? " " : $0 }
    return scalars.map { String($0) }.joined().words.joined(separator: " ")
  }

  /// Such as `12` or `1.5`.
  var isDecimal: Bool {
    let parts = utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    return parts.count <= 2 && parts.allSatisfy { !$0.isEmpty && $0.allSatisfy { $0.isDigit } }
  }

  func begins(with other: String) -> Bool { utf8.starts(with: other.utf8) }
  func after(_ other: String) -> String { String(bytes: utf8.dropFirst(other.utf8.count)) }
}

extension UInt8 {
  var isDigit: Bool { self &- 0x30 < 10 }
  var isInWord: Bool { isDigit || (self | 0x20) &- 0x61 < 26 || self == UInt8(ascii: "_") }
}
