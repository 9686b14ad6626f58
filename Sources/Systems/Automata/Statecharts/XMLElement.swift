/// An element of an XML document. Documents with a `<!DOCTYPE>` are refused, so that no entity can expand without limit
/// or read a file.
final class XMLElement {
  /// The name as it is written, including a namespace prefix.
  let name: String
  /// The name without its namespace prefix.
  let tag: String
  /// The position of the element in document order, from 1.
  let number: Int
  fileprivate(set) var attributes: [(name: String, value: String)] = []
  fileprivate(set) var children: [XMLElement] = []
  /// The character data directly inside the element.
  fileprivate(set) var text = ""

  fileprivate init(name: String, number: Int) {
    self.name = name
    self.number = number
    tag = String(name.split(separator: ":").last ?? "")
  }

  /// Parses a document in UTF-8, and returns its root element.
  static func root(of bytes: [UInt8]) throws(ImportError) -> XMLElement {
    var reader = XMLReader(bytes)
    return try reader.readDocument()
  }

  /// The value of an attribute, or `nil` if the element does not have it.
  subscript(attribute: String) -> String? { attributes.first { $0.name == attribute }?.value }

  /// Returns the children that have one of the tags, in document order.
  func children(_ tags: String...) -> [XMLElement] { children.filter { tags.contains($0.tag) } }

  /// The start tag for use in a message. Long attributes are cut off.
  var startTag: String {
    let lengthMax = 120
    let attributeText = attributes.map { " \($0.name)=\"\($0.value)\"" }.joined()
    return "<\(name)\(attributeText.prefix(lengthMax))>"
  }
}

/// A recursive-descent parser for XML without document types.
private struct XMLReader {
  private static let depthMax = 100
  private static let attributesMax = 100

  private let bytes: [UInt8]
  /// The bytes that have not been read yet.
  private var rest: ArraySlice<UInt8>
  private var elementCount = 0

  init(_ bytes: [UInt8]) {
    self.bytes = bytes
    rest = bytes[...]
  }

  mutating func readDocument() throws(ImportError) -> XMLElement {
    try skipToElement()
    guard !rest.starts(with: "<!DOCTYPE".utf8) else { throw ImportError("It has a <!DOCTYPE>; remove that.") }
    let root = try readElement(depth: 0)
    try skipToElement()
    guard rest.isEmpty else { throw malformed("something follows the root element") }
    return root
  }

  private mutating func readElement(depth: Int) throws(ImportError) -> XMLElement {
    guard depth < Self.depthMax else { throw ImportError("Elements are nested more than \(depth) levels deep.") }
    guard skip("<") else { throw malformed("an element is expected") }
    elementCount += 1
    let element = XMLElement(name: try readName(), number: elementCount)
    while true {
      skipSpaces()
      if skip("/>") { return element }
      if skip(">") { break }
      try readAttribute(of: element)
    }
    try readContent(of: element, depth: depth)
    return element
  }

  private mutating func readAttribute(of element: XMLElement) throws(ImportError) {
    let name = try readName()
    skipSpaces()
    let hasEqualsSign = skip("=")
    skipSpaces()
    guard hasEqualsSign, let quote = ["\"", "'"].first(where: { skip($0) }) else {
      throw malformed("\(name) needs a value in quotes")
    }
    guard element[name] == nil, element.attributes.count < Self.attributesMax else {
      throw malformed("\(name) is one attribute too many")
    }
    let start = rest.startIndex
    // Tabs and line breaks in a value count as spaces (XML 1.0, section 3.3.3).
    let value = try read(until: quote).map { $0.isSpaceOrControl ? UInt8(ascii: " ") : $0 }
    element.attributes.append((name, try decodingReferences(in: value, at: start)))
  }

  /// Reads the text and children of an element, and its end tag.
  private mutating func readContent(of element: XMLElement, depth: Int) throws(ImportError) {
    while !skip("</") {
      guard !rest.isEmpty else { throw malformed("<\(element.name)> is not closed") }
      if skip("<![CDATA[") {
        element.text += String(bytes: try read(until: "]]>"))
      } else if rest.first != UInt8(ascii: "<") {
        let text = rest.prefix { $0 != UInt8(ascii: "<") }
        element.text += try decodingReferences(in: Array(text), at: text.startIndex)
        rest = rest.dropFirst(text.count)
      } else if try !skipCommentOrInstruction() {
        element.children.append(try readElement(depth: depth + 1))
      }
    }
    let endTag = String(bytes: try read(until: ">"))
    guard endTag.fields == [element.name] else { throw malformed("</\(element.name)> is expected") }
  }

  private mutating func readName() throws(ImportError) -> String {
    let name = rest.prefix { byte in
      let isASCII = byte < 0x80
      return !isASCII || byte.isInIdentifier || ":-.".utf8.contains(byte)
    }
    guard !name.isEmpty else { throw malformed("a name is expected") }
    rest = rest.dropFirst(name.count)
    return String(bytes: name)
  }

  /// Replaces references such as `&amp;` and `&#10;` with their characters.
  ///
  /// - Parameter offset: the position at which the text begins in the document, for errors.
  private func decodingReferences(in text: [UInt8], at offset: Int) throws(ImportError) -> String {
    let parts = text.split(separator: UInt8(ascii: "&"), omittingEmptySubsequences: false)
    var result = String(bytes: parts[0])
    for part in parts.dropFirst() {
      guard let end = part.firstIndex(of: UInt8(ascii: ";")),
        let character = Self.character(forReference: String(bytes: part[..<end]))
      else { throw malformed("& must begin an entity, such as &amp;", at: offset) }
      result += character + String(bytes: part[(end + 1)...])
    }
    return result
  }

  /// Returns the character that the text between `&` and `;` stands for, or `nil` if there is none.
  private static func character(forReference name: String) -> String? {
    let predefinedEntities = ["lt": "<", "gt": ">", "amp": "&", "quot": "\"", "apos": "'"]
    guard name.begins(with: "#") else { return predefinedEntities[name] }
    let code = name.begins(with: "#x") ? UInt32(name.droppingPrefix("#x"), radix: 16) : UInt32(name.droppingPrefix("#"))
    guard let code, let scalar = Unicode.Scalar(code) else { return nil }
    return String(scalar)
  }

  /// Skips white space, comments and processing instructions.
  private mutating func skipToElement() throws(ImportError) {
    repeat {
      skipSpaces()
    } while try skipCommentOrInstruction()
  }

  /// Skips one comment or processing instruction, and returns whether there was one.
  private mutating func skipCommentOrInstruction() throws(ImportError) -> Bool {
    if skip("<!--") {
      _ = try read(until: "-->")
      return true
    }
    if skip("<?") {
      _ = try read(until: "?>")
      return true
    }
    return false
  }

  private mutating func skipSpaces() { rest = rest.drop { $0.isSpaceOrControl } }

  /// Skips `text` if it comes next, and returns whether it did.
  private mutating func skip(_ text: String) -> Bool {
    guard rest.starts(with: text.utf8) else { return false }
    rest = rest.dropFirst(text.utf8.count)
    return true
  }

  /// Returns the bytes before the next `terminator`, and skips that too.
  private mutating func read(until terminator: String) throws(ImportError) -> ArraySlice<UInt8> {
    let unread = rest
    guard let end = unread.indices.first(where: { unread[$0...].starts(with: terminator.utf8) }) else {
      throw malformed("\(terminator) is missing")
    }
    rest = unread[(end + terminator.utf8.count)...]
    return unread[..<end]
  }

  /// Returns the error for a problem at an offset in the document, by default at the current position.
  private func malformed(_ problem: String, at offset: Int? = nil) -> ImportError {
    let line = bytes[..<(offset ?? rest.startIndex)].count { $0 == UInt8(ascii: "\n") } + 1
    return ImportError("It is not well-formed XML: in line \(line), \(problem).")
  }
}
