import JSON

/// One instruction of a Containerfile, as it is written.
public struct Instruction: Sendable, Equatable {
  public enum Keyword: String, Sendable, CaseIterable {
    case add, arg, cmd, copy, entrypoint, env, expose, from, healthcheck, label, maintainer, onbuild, run, shell
    case stopsignal, user, volume, workdir

    public var name: String { rawValue.uppercased() }

    var options: [String] {
      switch self {
      case .from: ["platform"]
      case .copy: ["from", "chown", "chmod", "link", "parents", "exclude"]
      case .add: ["chown", "chmod", "link", "exclude", "unpack", "checksum", "keep-git-dir"]
      case .run: ["mount", "network", "security"]
      case .healthcheck: ["interval", "timeout", "start-period", "start-interval", "retries"]
      default: []
      }
    }
  }

  struct Option: Sendable, Equatable {
    var name: String
    var value: String
  }

  struct HereDocument: Sendable, Equatable {
    /// The word that announces it, such as `<<-"EOF"`.
    var marker: String
    var name: String
    var removesTabs: Bool
    /// Its name is not in quotes.
    var expands: Bool
    var lines: [String] = []

    var text: String { lines.map { (removesTabs ? String($0.scalars.drop { $0 == "\t" }) : $0) + "\n" }.joined() }
  }

  public var keyword: Keyword
  public var line: Int
  /// In one line, without here-documents.
  public var text: String
  var escape: Unicode.Scalar
  var options: [Option] = []
  /// What follows the keyword and the options.
  var rest: String
  var documents: [HereDocument] = []

  init(_ source: Scalars, line: Int, escape: Unicode.Scalar) throws(ContainerfileError) {
    let word = String(source.prefix { !$0.isBlank })
    guard let keyword = Keyword(rawValue: word.lowercased()) else {
      let hint =
        word.hasPrefix("&&") || word.hasPrefix("-") ? "; does the line before lack a \(escape) at its end?" : ""
      throw ContainerfileError("\(word.quoted) is not an instruction\(hint)", line: line)
    }
    (self.keyword, self.line, self.escape, self.rest) = (keyword, line, escape, "")
    var rest = source.drop { !$0.isBlank }.trimmed
    text = "\(keyword.name) \(String(rest))"
    while !keyword.options.isEmpty, rest.starts(with: "--".unicodeScalars) {
      let (name, value) = String(Self.takeWord(&rest, escape).dropFirst(2)).divided(at: "=")
      if name.isEmpty { break }
      try add(option: name, value)
    }
    self.rest = String(rest)
    guard !rest.isEmpty else { throw error("\(keyword.name) needs arguments") }
  }

  private mutating func add(option name: String, _ value: String?) throws(ContainerfileError) {
    guard keyword.options.contains(name) else {
      let accepted = keyword.options.map { "--\($0)" }.joined(separator: ", ")
      throw error("\(keyword.name) has no option \(("--" + name).quoted); accepted: \(accepted)")
    }
    guard value != nil || ["link", "parents", "unpack", "keep-git-dir"].contains(name) else {
      throw error("write --\(name)=VALUE")
    }
    guard options.count < 64 else { throw error("there are more than 64 options") }
    guard name == "mount" || name == "exclude" || option(name) == nil else { throw error("--\(name) is given twice") }
    options.append(Option(name: name, value: value ?? "true"))
  }

  public func error(_ message: String) -> ContainerfileError { ContainerfileError(message, line: line) }

  func option(_ name: String) -> String? { options.first { $0.name == name }?.value }

  /// The arguments in the JSON form; `nil` if they have another.
  var list: [String]? { Self.list(rest) }

  static func list(_ text: String) -> [String]? {
    guard text.utf8.first == UInt8(ascii: "["), let items = (try? JSON.parse(text))?.arrayValue else { return nil }
    let texts = items.compactMap(\.stringValue)
    return texts.count == items.count ? texts : nil
  }

  /// The arguments, divided at blanks outside of quotes. Quotes and escapes stay.
  var words: [String] {
    var (rest, words) = (rest.scalars, [String]())
    while !rest.isEmpty { words.append(String(Self.takeWord(&rest, escape))) }
    return words
  }

  /// With its here-documents, as a shell reads them.
  func withDocuments(_ first: String) -> String {
    ([first] + documents.flatMap { $0.lines + [$0.name] }).joined(separator: "\n")
  }

  private static func takeWord(_ rest: inout Scalars, _ escape: Unicode.Scalar) -> Scalars {
    let all = rest
    var quote: Unicode.Scalar?
    while let next = rest.first, quote != nil || !next.isBlank {
      rest.removeFirst()
      if next == escape, quote != "'" {
        rest = rest.dropFirst()
      } else if next == quote {
        quote = nil
      } else if quote == nil, next == "\"" || next == "'" {
        quote = next
      }
    }
    defer { rest = rest.drop(while: \.isBlank) }
    return all[..<rest.startIndex]
  }
}

/// Reads parser directives, joins continued lines, and collects here-documents.
struct InstructionReader {
  private(set) var escape: Unicode.Scalar = "\\"
  private var lines: ArraySlice<Scalars>

  init(_ text: String) throws(ContainerfileError) {
    lines = text.lines[...]
    if let index = lines.firstIndex(where: { $0.contains("\0") }) {
      throw ContainerfileError("there is a zero byte; if the file is UTF-16, save it as UTF-8", line: index + 1)
    }
    for (index, line) in lines.enumerated() {
      guard line.trimmed.first == "#" else { return }
      let (name, text) = String(line.trimmed.dropFirst()).divided(at: "=")
      guard let value = text?.scalars.trimmed else { return }
      switch String(name.scalars.trimmed).lowercased() {
      case "escape":
        guard let first = value.first, value == ["\\"] || value == ["`"] else {
          throw ContainerfileError("the escape character is \\ or `", line: index + 1)
        }
        escape = first
      case "syntax":
        guard String(value).contains("dockerfile") else {
          throw ContainerfileError(
            "the frontend \(String(value).quoted) cannot be run; accepted: docker/dockerfile", line: index + 1)
        }
      // Selects lints, which change no image.
      case "check": break
      default: return
      }
    }
  }

  mutating func next() throws(ContainerfileError) -> Instruction? {
    var (joined, number) = (Scalars(), 0)
    while let line = lines.popFirst() {
      let content = line.trimmed
      if content.isEmpty || content.first == "#" { continue }
      if number == 0 { number = lines.startIndex }
      guard content.last == escape, content.dropLast().last != escape else {
        joined += line
        break
      }
      joined += line[..<(content.endIndex - 1)]
    }
    guard !joined.trimmed.isEmpty else { return nil }
    guard !joined.contains("\u{FFFD}") else { throw ContainerfileError("this is not valid UTF-8", line: number) }
    var instruction = try Instruction(joined.trimmed, line: number, escape: escape)
    var inner = instruction
    if instruction.keyword == .onbuild {
      inner = try Instruction(instruction.rest.scalars, line: number, escape: escape)
      guard ![.onbuild, .from, .maintainer].contains(inner.keyword) else {
        throw instruction.error("\(inner.keyword.name) cannot follow ONBUILD")
      }
    }
    if [.run, .copy, .add].contains(inner.keyword), inner.list == nil {
      instruction.documents = try documents(of: inner)
    }
    return instruction
  }

  private mutating func documents(of instruction: Instruction) throws(ContainerfileError) -> [Instruction.HereDocument]
  {
    var documents: [Instruction.HereDocument] = []
    let words = instruction.words
    var isArithmetic = false
    for (index, word) in words.enumerated() {
      // There, << is a shift.
      defer { isArithmetic = (isArithmetic || word.contains("((")) && !word.contains("))") }
      if isArithmetic { continue }
      var rest = word.scalars.drop(while: \.isDigit)
      guard rest.starts(with: "<<".unicodeScalars), !rest.dropFirst(2).contains("<") else { continue }
      rest.removeFirst(2)
      let removesTabs = rest.first == "-"
      if removesTabs { rest.removeFirst() }
      let isApart = rest.isEmpty
      if isApart, index + 1 < words.count { rest = words[index + 1].scalars }
      rest = rest.prefix { !";|&>".unicodeScalars.contains($0) }
      let name = rest.filter { $0 != "\"" && $0 != "'" && $0 != "\\" }[...]
      guard !name.isEmpty else { continue }
      let end = lines.firstIndex { (removesTabs ? $0.drop { $0 == "\t" } : $0) == name }
      guard let end else { throw instruction.error("no line \(String(name).quoted) ends the here-document") }
      documents.append(
        Instruction.HereDocument(
          marker: isApart ? "\(word) \(words[index + 1])" : word, name: String(name), removesTabs: removesTabs,
          expands: name == rest, lines: lines[..<end].map { String($0) }))
      lines = lines[(end + 1)...]
    }
    return documents
  }
}
