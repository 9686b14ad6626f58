/// A regular expression as models write them, in the form that `regcomp` takes. That function knows only bytes, and would
/// accept `\d`, `[\t]` or `é+` with another meaning, and then silently find nothing.
struct POSIXPattern {
  private static let classes: [Unicode.Scalar: CharacterClass] = [
    "d": .digit, "w": .word, "s": .space, "D": .digit.inverted, "W": .word.inverted, "S": .space.inverted,
  ]
  private static let controls: [Unicode.Scalar: Unicode.Scalar] = ["t": "\t", "r": "\r", "f": "\u{c}", "v": "\u{b}"]

  private let ignoresCase: Bool
  private var rest: ArraySlice<Unicode.Scalar>
  private var bytes: [UInt8] = []
  /// Whether the translation has groups that the pattern has not. They change the numbers of back references.
  private var hasOwnGroups = false

  /// The pattern as a C string, which need not be valid UTF-8.
  var text: [CChar] { bytes.map { CChar(truncatingIfNeeded: $0) } + [0] }

  /// - Throws: If the pattern has something that cannot be translated.
  init(_ pattern: String) throws {
    rest = ArraySlice(pattern.unicodeScalars)
    ignoresCase = rest.starts(with: "(?i)".unicodeScalars)
    _ = skip("(?i)")
    var previous: Unicode.Scalar?
    while let scalar = rest.popFirst() {
      defer { previous = scalar }
      switch scalar {
      case "\\": try appendEscape(after: previous)
      case "[": append(try brackets())
      case "(": appendGroupStart()
      case "." where rest.first != "*" && rest.first != "+": append(.any)
      case "*", "+", "?",
        "}" where previous.map("0123456789,".unicodeScalars.contains) == true:
        bytes += scalar.utf8
        // A lazy quantifier finds the same lines, but `regcomp` would make the repetition optional.
        _ = skip("?")
      case _ where scalar.isASCII && scalar != "\0" && !(ignoresCase && scalar.properties.isAlphabetic):
        bytes += scalar.utf8
      default: append(withCases(CharacterClass(scalar)))
      }
    }
  }

  private mutating func skip(_ text: String) -> Bool {
    guard rest.starts(with: text.unicodeScalars) else { return false }
    rest = rest.dropFirst(text.unicodeScalars.count)
    return true
  }

  /// Returns the text before a delimiter, and skips both.
  private mutating func take(upTo delimiter: Unicode.Scalar) -> String {
    let text = rest.prefix { $0 != delimiter }
    rest = rest[text.endIndex...].dropFirst()
    return String(String.UnicodeScalarView(text))
  }

  private func withCases(_ members: CharacterClass) -> CharacterClass { ignoresCase ? members.inBothCases : members }

  private mutating func append(_ members: CharacterClass) {
    let expression = members.expression
    if expression.first == UInt8(ascii: "(") { hasOwnGroups = true }
    bytes += expression
  }

  private mutating func appendGroupStart() {
    bytes += "(".utf8
    if skip("?:") { hasOwnGroups = true }
    let looksBehind = ["?<=", "?<!"].contains { rest.starts(with: $0.unicodeScalars) }
    if !looksBehind, skip("?P<") || skip("?<") { _ = take(upTo: ">") }
  }

  /// Translates an escape outside of brackets, whose backslash has been read.
  private mutating func appendEscape(after previous: Unicode.Scalar?) throws {
    if let members = classEscape() { return append(members) }
    if skip("b") { return appendWordBoundary(after: previous) }
    if skip("A") { return bytes += "^".utf8 }
    if skip("z") || skip("Z") { return bytes += "$".utf8 }
    guard let next = rest.first, "B<>".unicodeScalars.contains(next) || (("1"..."9").contains(next) && !hasOwnGroups)
    else { return append(withCases(CharacterClass(try escapedScalar()))) }
    bytes += "\\".utf8 + Array(rest.removeFirst().utf8)
  }

  /// `regcomp` sees no word begin or end with a letter beyond ASCII, so there the character beside it is matched.
  private mutating func appendWordBoundary(after previous: Unicode.Scalar?) {
    func isOtherLetter(_ scalar: Unicode.Scalar?) -> Bool {
      scalar.map { !$0.isASCII && $0.properties.isAlphabetic } == true
    }
    let nonWord = CharacterClass.word.inverted.expression
    if isOtherLetter(rest.first) {
      bytes += "(^|".utf8 + nonWord + ")".utf8
    } else if isOtherLetter(previous) {
      bytes += "($|".utf8 + nonWord + ")".utf8
    } else {
      return bytes += "\\b".utf8
    }
    hasOwnGroups = true
  }

  /// Reads the letter of an escape such as `\d`, if that is next.
  private mutating func classEscape() -> CharacterClass? {
    guard let members = rest.first.flatMap({ Self.classes[$0] }) else { return nil }
    rest.removeFirst()
    return members
  }

  /// Reads an escape that stands for one character, whose backslash has been read.
  private mutating func escapedScalar() throws -> Unicode.Scalar {
    guard let scalar = rest.popFirst() else { throw Failure("pattern ends in a backslash") }
    if let control = Self.controls[scalar] { return control }
    if scalar == "x" || scalar == "u" {
      let hasBraces = skip("{")
      let digits = hasBraces ? take(upTo: "}") : String(String.UnicodeScalarView(rest.prefix(scalar == "x" ? 2 : 4)))
      if !hasBraces { rest = rest.dropFirst(digits.unicodeScalars.count) }
      if let given = UInt32(digits, radix: 16).flatMap(Unicode.Scalar.init) { return given }
    }
    guard !scalar.isASCII || !(Character(scalar).isLetter || Character(scalar).isNumber) else {
      throw Failure("pattern has \\\(scalar), which a regular expression for single lines cannot have here")
    }
    return scalar
  }

  /// Reads a bracket expression whose opening bracket has been read.
  private mutating func brackets() throws -> CharacterClass {
    let isNegated = skip("^")
    var members = CharacterClass([])
    // A closing bracket in the first place is an ordinary character.
    repeat {
      members = members.union(try bracketItem())
    } while !skip("]")
    return isNegated ? withCases(members).inverted : withCases(members)
  }

  private mutating func bracketItem() throws -> CharacterClass {
    if skip("[:") {
      let name = take(upTo: ":")
      guard skip("]"), let members = CharacterClass(named: name) else {
        throw Failure("pattern has the unknown class [:\(name.prefix(20)):]")
      }
      return members
    }
    if rest.first == "\\", let members = rest.dropFirst().first.flatMap({ Self.classes[$0] }) {
      rest = rest.dropFirst(2)
      return members
    }
    let first = try bracketScalar()
    guard !rest.starts(with: "-]".unicodeScalars), skip("-") else { return CharacterClass(first) }
    let last = try bracketScalar()
    guard first <= last else { throw Failure("pattern has a range that ends before it begins") }
    return CharacterClass([first.value...last.value])
  }

  private mutating func bracketScalar() throws -> Unicode.Scalar {
    // No line has a line feed, but it is often listed in a negated class.
    if skip("\\n") { return "\n" }
    if skip("\\") { return try escapedScalar() }
    guard let scalar = rest.popFirst() else { throw Failure("pattern is no regular expression: a [ is not closed") }
    return scalar
  }
}
