/// An element of an XML document. Document types are refused, so that no entity can grow or read a file.
final class XMLElement {
  static let depthMax = 100

  /// As written, with its prefix.
  let name: String
  /// Without a prefix.
  let tag: String
  /// Counts the elements in the order of the document.
  let number: Int
  fileprivate(set) var attributes: [(name: String, value: String)] = []
  fileprivate(set) var children: [XMLElement] = []
  fileprivate(set) var text = ""

  fileprivate init(name: String, number: Int) {
    (self.name, self.number) = (name, number)
    tag = String(name.split(separator: ":").last ?? "")
  }

  static func root(of bytes: [UInt8]) throws(Refusal) -> XMLElement {
    var reader = XMLReader(rest: bytes[...], bytes: bytes)
    return try reader.document()
  }

  subscript(attribute: String) -> String? { attributes.first { $0.name == attribute }?.value }

  func children(_ tags: String...) -> [XMLElement] { children.filter { tags.contains($0.tag) } }

  /// Its start tag, for a message.
  var shown: String { "<\(name)\(attributes.map { " \($0.name)=\"\($0.value)\"" }.joined().prefix(120))>" }
}

private struct XMLReader {
  var rest: ArraySlice<UInt8>
  let bytes: [UInt8]
  var count = 0

  mutating func document() throws(Refusal) -> XMLElement {
    try skipOthers()
    guard !rest.starts(with: "<!DOCTYPE".utf8) else { throw Refusal("It has a <!DOCTYPE>; remove that.") }
    let root = try element(depth: 0)
    try skipOthers()
    guard rest.isEmpty else { throw malformed("something follows the root element") }
    return root
  }

  private mutating func element(depth: Int) throws(Refusal) -> XMLElement {
    guard depth < XMLElement.depthMax else { throw Refusal("Elements are nested more than \(depth) levels deep.") }
    guard skip("<") else { throw malformed("an element is expected") }
    count += 1
    let element = XMLElement(name: try name(), number: count)
    while true {
      skipSpaces()
      if skip("/>") { return element }
      if skip(">") { break }
      let name = try name()
      skipSpaces()
      let hasValue = skip("=")
      skipSpaces()
      guard hasValue, let quote = ["\"", "'"].first(where: { skip($0) }) else {
        throw malformed("\(name) needs a value in quotes")
      }
      guard element[name] == nil, element.attributes.count < 100 else {
        throw malformed("\(name) is one attribute too many")
      }
      element.attributes.append((name, try decoded(try take(until: quote).map { $0 < 0x20 ? 0x20 : $0 })))
    }
    while !skip("</") {
      guard !rest.isEmpty else { throw malformed("<\(element.name)> is not closed") }
      if skip("<![CDATA[") {
        element.text += String(bytes: try take(until: "]]>"))
      } else if rest.first != UInt8(ascii: "<") {
        let text = rest.prefix { $0 != UInt8(ascii: "<") }
        element.text += try decoded(Array(text))
        rest = rest.dropFirst(text.count)
      } else if try !skipOther() {
        element.children.append(try self.element(depth: depth + 1))
      }
    }
    guard String(bytes: try take(until: ">")).words == [element.name] else {
      throw malformed("</\(element.name)> is expected")
    }
    return element
  }

  private mutating func name() throws(Refusal) -> String {
    let name = rest.prefix { $0.isInWord || $0 >= 0x80 || ":-.".utf8.contains($0) }
    guard !name.isEmpty else { throw malformed("a name is expected") }
    rest = rest.dropFirst(name.count)
    return String(bytes: name)
  }

  private func decoded(_ text: [UInt8]) throws(Refusal) -> String {
    let entities = ["lt": "<", "gt": ">", "amp": "&", "quot": "\"", "apos": "'"]
    let pieces = text.split(separator: UInt8(ascii: "&"), omittingEmptySubsequences: false)
    var result = String(bytes: pieces[0])
    for piece in pieces.dropFirst() {
      let end = piece.firstIndex(of: UInt8(ascii: ";"))
      let name = String(bytes: piece[..<(end ?? piece.startIndex)])
      let code =
        name.begins(with: "#x")
        ? UInt32(name.after("#x"), radix: 16) : name.begins(with: "#") ? UInt32(name.after("#")) : nil
      guard let end, let character = entities[name] ?? code.flatMap({ Unicode.Scalar($0) }).map({ String($0) }) else {
        throw malformed("& must begin an entity, such as &amp;")
      }
      result += character + String(bytes: piece[(end + 1)...])
    }
    return result
  }

  private mutating func skipOthers() throws(Refusal) { repeat { skipSpaces() } while try skipOther() }

  /// A comment or a processing instruction.
  private mutating func skipOther() throws(Refusal) -> Bool {
    guard let end = skip("<!--") ? "-->" : skip("<?") ? "?>" : nil else { return false }
    _ = try take(until: end)
    return true
  }

  private mutating func skipSpaces() { rest = rest.drop { $0 <= 0x20 } }

  private mutating func skip(_ text: String) -> Bool {
    guard rest.starts(with: text.utf8) else { return false }
    rest = rest.dropFirst(text.utf8.count)
    return true
  }

  private mutating func take(until end: String) throws(Refusal) -> ArraySlice<UInt8> {
    let rest = rest
    guard let index = rest.indices.first(where: { rest[$0...].starts(with: end.utf8) }) else {
      throw malformed("\(end) is missing")
    }
    self.rest = rest[(index + end.utf8.count)...]
    return rest[..<index]
  }

  private func malformed(_ problem: String) -> Refusal {
    let line = bytes[..<rest.startIndex].count { $0 == 0x0A } + 1
    return Refusal("It is not well-formed XML: in line \(line), \(problem).")
  }
}
