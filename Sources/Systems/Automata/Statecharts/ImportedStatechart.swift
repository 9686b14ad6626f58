import JSON

/// The document of an automaton that was translated from SCXML, or from the JSON configuration of an XState 4 or 5
/// machine.
public struct ImportedStatechart: Sendable {
  /// The reason why a statechart cannot be imported.
  public struct ImportError: Error, Sendable, Equatable {
    /// A whole sentence for the user.
    public var text: String

    init(_ text: String) { self.text = text }
  }

  /// The size of the largest file that is recognised as a statechart.
  static let bytesMax = 16 << 20

  /// The document in YAML. It begins with the notes as comments, so that they stay with it.
  public let text: String
  /// The parts of the statechart that could not be translated, or that behave differently now.
  public let notes: [String]

  /// Translates a file, or returns `nil` if it is in neither format.
  ///
  /// - Parameter path: the path of the file, whose name is given to a chart that has none.
  public static func read(_ bytes: [UInt8], path: String) throws(ImportError) -> ImportedStatechart? {
    guard bytes.count <= bytesMax else { return nil }
    let text = convertedToUTF8(bytes)
    let fileName = String(path.split(separator: "/").last ?? "")
    let name = fileName.lastIndex(of: ".").map { String(fileName[..<$0]) } ?? fileName
    let chart: Chart
    switch text.first(where: { !$0.isSpaceOrControl }) {
    case UInt8(ascii: "<"):
      chart = try SCXMLReader.chart(XMLElement.root(of: text), name: name)
    case UInt8(ascii: "{"), UInt8(ascii: "/"):
      guard let configuration = try xStateConfiguration(in: text) else { return nil }
      chart = try XStateReader.chart(configuration, name: name)
    default:
      return nil
    }
    return ImportedStatechart(text: chart.document, notes: chart.notes)
  }

  /// Parses the configuration of an XState machine. Returns `nil` for any other document, such as an automaton's own.
  private static func xStateConfiguration(in text: [UInt8]) throws(ImportError) -> JSON? {
    func contains(_ part: String) -> Bool { text.indices.contains { text[$0...].starts(with: part.utf8) } }
    guard let json = try? JSON.parse(withoutComments(text), limits: JSONLimits(sizeMax: bytesMax)) else {
      // An automaton's own document in YAML's flow style also begins with a brace, and is not valid JSON either.
      guard contains("\"states\""), !contains("automata") else { return nil }
      throw ImportError("It is not valid JSON; look for trailing commas, keys without quotes, and functions.")
    }
    guard json["states"]?.objectValue != nil, json["automata"] == nil else { return nil }
    return json
  }

  /// Removes JavaScript comments, because configurations are often copied from source code. Returns the text unchanged
  /// if a block comment is not closed.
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
        // An escaped character is copied with its backslash, so that an escaped quote does not end the string.
        let count = byte == UInt8(ascii: "\\") ? 2 : 1
        kept.append(contentsOf: rest.prefix(count))
        rest = rest.dropFirst(count)
      }
    }
    return kept
  }

  /// Converts text from UTF-8, from UTF-16 with a byte order mark, or else from Latin-1. The result has no such mark.
  private static func convertedToUTF8(_ bytes: [UInt8]) -> [UInt8] {
    let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]
    if bytes.starts(with: utf8Mark) { return Array(bytes.dropFirst(utf8Mark.count)) }
    let isLittleEndian = bytes.starts(with: [0xFF, 0xFE])
    let isBigEndian = bytes.starts(with: [0xFE, 0xFF])
    if isLittleEndian || isBigEndian {
      let units = (1..<bytes.count / 2).map { index -> UInt16 in
        let first = UInt16(bytes[2 * index])
        let second = UInt16(bytes[2 * index + 1])
        return isLittleEndian ? second << 8 | first : first << 8 | second
      }
      return Array(String(decoding: units, as: UTF16.self).utf8)
    }
    let isValidUTF8 = String(bytes: bytes).utf8.elementsEqual(bytes)
    if isValidUTF8 { return bytes }
    // The bytes of Latin-1 are the first 256 code points of Unicode.
    return Array(String(decoding: bytes.map { UInt16($0) }, as: UTF16.self).utf8)
  }
}

typealias ImportError = ImportedStatechart.ImportError
