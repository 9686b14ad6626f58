import HTTP

/// One path of a route. A value without I/O.
struct PathRule: Codable, Sendable, Equatable {
  static let accepted =
    "a path such as /api, of letters, digits and -._~!$&'()+,=:@, without the segments . and .. and without //"

  let text: String
  let isExact: Bool
  let strips: Bool
  /// An exact path that ends with `/` has an empty last one.
  fileprivate let segments: [[UInt8]]

  init?(_ text: String, isExact: Bool, strips: Bool) {
    var segments = text.utf8.dropFirst().split(separator: slash, omittingEmptySubsequences: false).map(Array.init)
    guard text.utf8.first == slash, !segments.dropLast().contains([]), !segments.contains(where: isDots),
      text.utf8.allSatisfy({
        (0x61...0x7A).contains($0 | 0x20) || (0x30...0x39).contains($0) || "/-._~!$&'()+,=:@".utf8.contains($0)
      })
    else { return nil }
    if !isExact, segments.last == [] { segments.removeLast() }
    (self.text, self.isExact, self.strips, self.segments) = (text, isExact, strips, segments)
  }

  func coversTheSame(as other: PathRule) -> Bool { isExact == other.isExact && segments == other.segments }

  /// What ``stripped(_:)`` takes away.
  var prefix: String { text.hasSuffix("/") ? String(text.dropLast()) : text }

  /// The rest of a path that this rule matches, encoded as it was sent.
  func stripped(_ path: String) -> String {
    let rest = path.utf8.dropFirst().split(
      separator: slash, maxSplits: segments.count, omittingEmptySubsequences: false)
    return "/" + (rest.count > segments.count ? String(decoding: rest[segments.count], as: UTF8.self) : "")
  }

  /// For a path that every server reads in the same way.
  fileprivate func matches(plain path: String) -> Bool {
    if isExact { return path.utf8.elementsEqual(text.utf8) }
    var rest = path.utf8.makeIterator()
    for segment in segments {
      guard rest.next() == slash else { return false }
      for byte in segment where rest.next() != byte { return false }
    }
    return (rest.next() ?? slash) == slash
  }

  fileprivate func matches(_ path: [[UInt8]]) -> Bool { isExact ? path == segments : path.starts(with: segments) }
}

/// Finds the rule for a request's path.
///
/// The path is passed on as it was sent, and servers differ in how they read it: some take `%2f` and `\` for `/`, merge
/// `//`, or drop `;parameters`. So it is read both ways, and refused unless both lead to the same rule.
struct PathTable: Sendable {
  enum Match: Equatable {
    case rule(Int)
    case none
    case refused(String)
  }

  private let rules: [PathRule]
  /// Indices of `rules`: exact ones first, then the longest.
  private let order: [Int]

  init(_ rules: [PathRule]) {
    self.rules = rules
    func rank(_ index: Int) -> (Int, Int) { (rules[index].isExact ? 1 : 0, rules[index].segments.count) }
    order = rules.indices.sorted { rank($0) > rank($1) }
  }

  func match(_ path: String) -> Match {
    guard path.utf8.first == slash else { return .refused("the path does not begin with /") }
    if Self.isPlain(path) { return order.first { rules[$0].matches(plain: path) }.map(Match.rule) ?? .none }
    var strict: [[UInt8]] = []
    for segment in path.utf8.dropFirst().split(separator: slash, omittingEmptySubsequences: false) {
      guard let decoded = PercentCoding.bytes(of: segment), !decoded.contains(0) else {
        return .refused("the path has an invalid escape")
      }
      strict.append(decoded)
    }
    var lenient = strict.flatMap { segment in
      segment.split(omittingEmptySubsequences: false) { $0 == slash || $0 == UInt8(ascii: "\\") }
        .map { Array($0.prefix { $0 != UInt8(ascii: ";") }) }
    }
    lenient = lenient.dropLast().filter { !$0.isEmpty } + lenient.suffix(1)
    guard !lenient.contains(where: isDots) else { return .refused("the path has a segment . or ..") }
    let found = order.first { rules[$0].matches(strict) }
    guard found == order.first(where: { rules[$0].matches(lenient) }) else { return .refused("the path is ambiguous") }
    return found.map(Match.rule) ?? .none
  }

  private static func isPlain(_ path: String) -> Bool {
    var previous: UInt8 = 0
    for byte in path.utf8 {
      if byte == UInt8(ascii: "%") || byte == UInt8(ascii: "\\") || byte == UInt8(ascii: ";") { return false }
      if previous == slash, byte == slash || byte == UInt8(ascii: ".") { return false }
      previous = byte
    }
    return true
  }
}

private let slash = UInt8(ascii: "/")

private func isDots(_ segment: [UInt8]) -> Bool { segment == [0x2E] || segment == [0x2E, 0x2E] }
