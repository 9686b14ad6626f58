import Model

/// A file with `NAME=value` lines, as Compose and shells read them. Errors quote no value, since it may be a secret.
public struct EnvFile {
  /// Of all values that the lines of a file refer to.
  private static let insertedBytesMax = 16 << 20

  private let file: String
  /// Also `NAME: value`, `NAME` alone, and names with dots and dashes.
  private let isCompose: Bool
  private var rest: ArraySlice<Unicode.Scalar>
  private var line = 1

  /// - Parameter outer: the value of a name that no earlier line has, for `${NAME}` in values. With the syntax of
  ///   Compose it comes before earlier lines.
  public static func values(
    _ bytes: [UInt8], file: String, syntax: Interpolation.Syntax = .envFile, outer: (String) -> String?
  ) throws(APIError) -> [String: String] {
    var insertedBytes = 0
    return try values(bytes, file: file, syntax: syntax, insertedBytes: &insertedBytes, outer: outer)
  }

  /// - Parameter insertedBytes: counts the bytes of the values that lines refer to, also if the file has an error.
  public static func values(
    _ bytes: [UInt8], file: String, syntax: Interpolation.Syntax, insertedBytes: inout Int, outer: (String) -> String?
  ) throws(APIError) -> [String: String] {
    guard let text = text(bytes), !text.utf8.contains(0) else {
      throw APIError(.invalid, "\(file): is not text in UTF-8, or in UTF-16 with a byte order mark")
    }
    var scalars: [Unicode.Scalar] = []
    var previous: Unicode.Scalar?
    for scalar in text.unicodeScalars.drop(while: { $0 == "\u{FEFF}" }) {
      if scalar != "\n" || previous != "\r" { scalars.append(scalar == "\r" ? "\n" : scalar) }
      previous = scalar
    }
    let interpolation = Interpolation(syntax)
    let isCompose = interpolation.isCompose
    var (reader, values) = (EnvFile(file: file, isCompose: isCompose, rest: scalars[...]), [String: String]())
    func lookUp(_ name: String) -> String? {
      guard insertedBytes <= insertedBytesMax else { return "" }
      let value = isCompose ? outer(name) ?? values[name] : values[name] ?? outer(name)
      insertedBytes += value?.utf8.count ?? 0
      return value
    }
    while !reader.rest.isEmpty {
      let line = reader.line
      guard let (name, value, isLiteral) = try reader.entry() else { continue }
      guard let value else {
        if let inherited = outer(name) { values[name] = inherited }
        continue
      }
      do {
        let expanded = isLiteral ? value : try interpolation.expand(value, lookUp)
        values[name] = expanded
      } catch {
        throw APIError(.invalid, "\(file):\(line): \(error.message); a value in single quotes is taken as it is")
      }
      guard insertedBytes <= insertedBytesMax else {
        throw APIError(.invalid, "\(file):\(line): the values grow beyond \(insertedBytesMax) bytes")
      }
    }
    return values
  }

  private static func text(_ bytes: [UInt8]) -> String? {
    let isLittle = bytes.starts(with: [0xFF, 0xFE])
    guard isLittle || bytes.starts(with: [0xFE, 0xFF]) else { return String(validating: bytes, as: UTF8.self) }
    guard bytes.count.isMultiple(of: 2) else { return nil }
    let units = stride(from: 0, to: bytes.count, by: 2).map { index -> UInt16 in
      let (first, second) = (UInt16(bytes[index]), UInt16(bytes[index + 1]))
      return isLittle ? first | second << 8 : first << 8 | second
    }
    return String(validating: units, as: UTF16.self)
  }

  private static func isBlank(_ scalar: Unicode.Scalar) -> Bool { scalar == " " || scalar == "\t" }

  private mutating func take(while isTaken: (Unicode.Scalar) -> Bool) -> String {
    let taken = rest.prefix(while: isTaken)
    rest = rest.dropFirst(taken.count)
    return String(String.UnicodeScalarView(taken))
  }

  private mutating func skipBlanks() { rest = rest.drop(while: Self.isBlank) }

  /// Skips a comment and the end of the line; `false` if something else comes first.
  private mutating func endLine() -> Bool {
    skipBlanks()
    guard rest.isEmpty || rest.first == "#" || rest.first == "\n" else { return false }
    rest = rest.drop { $0 != "\n" }.dropFirst()
    line += 1
    return true
  }

  private func fault(_ problem: String) -> APIError { APIError(.invalid, "\(file):\(line): \(problem)") }

  /// `nil` for a line without an entry.
  private mutating func entry() throws(APIError) -> (name: String, value: String?, isLiteral: Bool)? {
    if endLine() { return nil }
    if rest.starts(with: "export".unicodeScalars), rest.dropFirst(6).first.map(Self.isBlank) == true {
      rest = rest.dropFirst(6).drop(while: Self.isBlank)
    }
    let separators: [Unicode.Scalar?] = isCompose ? ["=", ":"] : ["="]
    let name = take { !separators.contains($0) && $0 != "\n" && !Self.isBlank($0) }
    let isName =
      isCompose
      ? !name.isEmpty && name.allSatisfy { $0.isLetter || $0.isNumber || "_.-[]".contains($0) }
      : Interpolation.isName(name)
    if isCompose, isName, endLine() { return (name, nil, true) }
    skipBlanks()
    guard isName, separators.contains(rest.popFirst()) else {
      throw fault("is not NAME=value; a name has letters, digits and _, and does not start with a digit")
    }
    let quote = rest.drop(while: Self.isBlank).first
    guard let quote, quote == "\"" || quote == "'" else {
      var isAfterBlank = false
      if isCompose { skipBlanks() }
      let value = take { scalar in
        defer { isAfterBlank = Self.isBlank(scalar) }
        return scalar != "\n" && !(scalar == "#" && isAfterBlank)
      }
      var trimmed = Array(value.unicodeScalars).drop(while: Self.isBlank)
      while trimmed.last.map(Self.isBlank) == true { trimmed.removeLast() }
      _ = endLine()
      return (name, String(String.UnicodeScalarView(trimmed)), false)
    }
    rest = rest.drop(while: Self.isBlank).dropFirst()
    let value = try quoted(by: quote, name)
    guard endLine() else { throw fault("the value of \(name) continues after its closing quote") }
    return (name, value, quote == "'")
  }

  private mutating func quoted(by quote: Unicode.Scalar, _ name: String) throws(APIError) -> String {
    let escapes: [Unicode.Scalar: Unicode.Scalar] = ["n": "\n", "r": "\r", "t": "\t", "\"": "\"", "\\": "\\", "$": "$"]
    let unclosed = fault("the quote of \(name) is not closed")
    var value = String.UnicodeScalarView()
    while let scalar = rest.popFirst() {
      if scalar == quote { return String(value) }
      if scalar == "\n" { line += 1 }
      if isCompose, quote == "'", scalar == "\\", rest.first == quote {
        value.append(rest.removeFirst())
        continue
      }
      guard quote == "\"", scalar == "\\", let escaped = rest.first.flatMap({ escapes[$0] }) else {
        value.append(scalar)
        continue
      }
      rest.removeFirst()
      value.append(escaped)
      if escaped == "$", isCompose || rest.first == "{" { value.append("$") }
    }
    throw unclosed
  }
}
