/// Replaces `${NAME}` in one text. A value is inserted as it is, and never read again.
public struct Interpolation {
  public struct Fault: Error, Equatable {
    public var message: String
    /// The variable that needs a value, if that is the fault.
    public var variable: String?
  }

  public enum Syntax {
    case manifest
    /// `$$` stays as it is, since passwords have it.
    case envFile
    /// Also `$NAME` and `${NAME:+text}`. A variable that is not set is empty, and reported.
    case compose(unset: (String) -> Void)
  }

  static let nestingMax = 8
  static let bytesMax = 4 << 20

  private let syntax: Syntax

  public init(_ syntax: Syntax = .manifest) { self.syntax = syntax }

  private var halvesDollars: Bool { if case .envFile = syntax { false } else { true } }
  var isCompose: Bool { if case .compose = syntax { true } else { false } }

  public static func isName(_ text: some StringProtocol) -> Bool {
    text.utf8.first.map { !isDigit($0) } == true && text.utf8.allSatisfy(isOfName)
  }

  private static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }

  private static func isOfName(_ byte: UInt8) -> Bool {
    isDigit(byte) || byte == UInt8(ascii: "_") || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
  }

  /// Errors quote names only: the text may be a secret.
  public func expand(_ text: String, _ value: (String) -> String?) throws(Fault) -> String {
    guard text.utf8.contains(UInt8(ascii: "$")) else { return text }
    var rest = Array(text.utf8)[...]
    return String(decoding: try expand(&rest, depth: 0, isUsed: true, value), as: UTF8.self)
  }

  /// Reads to the end, or inside a reference up to its `}`.
  ///
  /// - Parameter isUsed: `false` in a default that is not needed, whose variables need not be set.
  private func expand(
    _ rest: inout ArraySlice<UInt8>, depth: Int, isUsed: Bool, _ value: (String) -> String?
  ) throws(Fault) -> [UInt8] {
    var result: [UInt8] = []
    var braces = 0
    while let byte = rest.first {
      if depth > 0, braces == 0, byte == UInt8(ascii: "}") { break }
      let isBraced = rest.starts(with: "${".utf8)
      let isBare =
        isCompose && byte == UInt8(ascii: "$")
        && rest.dropFirst().first.map { Self.isOfName($0) && !Self.isDigit($0) } == true
      if isBraced || isBare {
        rest = rest.dropFirst(isBraced ? 2 : 1)
        result += try reference(&rest, isBraced: isBraced, depth: depth + 1, isUsed: isUsed, value)
        guard result.count <= Self.bytesMax else {
          throw Fault(message: "the text grows beyond \(Self.bytesMax) bytes")
        }
        continue
      }
      if byte == UInt8(ascii: "{") { braces += 1 }
      if byte == UInt8(ascii: "}") { braces -= 1 }
      result.append(byte)
      rest = rest.dropFirst(rest.starts(with: (halvesDollars ? "$$" : "$${").utf8) ? 2 : 1)
    }
    return result
  }

  private func reference(
    _ rest: inout ArraySlice<UInt8>, isBraced: Bool, depth: Int, isUsed: Bool, _ value: (String) -> String?
  ) throws(Fault) -> [UInt8] {
    guard depth <= Self.nestingMax else {
      throw Fault(message: "defaults are nested more than \(Self.nestingMax) deep")
    }
    let name = String(decoding: rest.prefix(while: Self.isOfName), as: UTF8.self)
    rest = rest.dropFirst(name.utf8.count)
    let malformed = Fault(
      message:
        "${ does not begin a variable; accepted: ${NAME}, ${NAME:-default}, ${NAME:?message}, or $${ for the text ${")
    let forms = isBraced ? ["}", ":-", "-", ":?", "?"] + (isCompose ? [":+", "+"] : []) : [""]
    guard Self.isName(name), let form = forms.first(where: { rest.starts(with: $0.utf8) }) else { throw malformed }
    rest = rest.dropFirst(form.utf8.count)
    let (isPlain, isAlternative) = (form.isEmpty || form == "}", form.hasSuffix("+"))
    var found = value(name)
    if form.hasPrefix(":"), found == "" { found = nil }
    var other: [UInt8] = []
    if !isPlain {
      other = try expand(&rest, depth: depth, isUsed: isUsed && (found != nil) == isAlternative, value)
      guard rest.popFirst() != nil else { throw malformed }
    }
    if isAlternative { return found == nil ? [] : other }
    if let found { return Array(found.utf8) }
    guard isUsed, !form.hasSuffix("-") else { return other }
    if isPlain, case .compose(let unset) = syntax {
      unset(name)
      return []
    }
    let source = isCompose ? "set it in .env" : "give it with --var or --env-file"
    let advice =
      other.isEmpty ? "\(source), or write $${\(name)} to leave it to a shell" : String(decoding: other, as: UTF8.self)
    throw Fault(message: "the variable \(name) is not set: \(advice)", variable: name)
  }
}
