/// A pattern for one name: `*`, `?`, `[a-z]`, `[^a-z]`, and `\` before a character that is meant literally.
public struct Wildcard: Sendable, Equatable {
  private enum Token: Equatable {
    case literal(Unicode.Scalar)
    case any
    case set([ClosedRange<Unicode.Scalar>], isNegated: Bool)
  }

  private var tokens: [Token] = []

  /// A `[` that nothing closes stands for itself.
  public init(_ pattern: String) {
    var rest = pattern.scalars
    let lastBracket = rest.lastIndex(of: "]") ?? -1
    while let next = rest.popFirst() {
      switch next {
      case "*": if tokens.last != .any { tokens.append(.any) }
      case "?": tokens.append(.set([], isNegated: true))
      case "\\": tokens.append(.literal(rest.popFirst() ?? next))
      case "[" where rest.startIndex < lastBracket: tokens.append(Self.takeSet(&rest))
      default: tokens.append(.literal(next))
      }
    }
  }

  private static func takeSet(_ rest: inout Scalars) -> Token {
    let isNegated = rest.first == "^"
    if isNegated { rest.removeFirst() }
    var ranges: [ClosedRange<Unicode.Scalar>] = []
    while var low = rest.popFirst(), low != "]" || ranges.isEmpty {
      if low == "\\" { low = rest.popFirst() ?? low }
      var high = low
      if rest.first == "-", let end = rest.dropFirst().first, end != "]" { (high, rest) = (end, rest.dropFirst(2)) }
      ranges.append(low...max(low, high))
    }
    return .set(ranges, isNegated: isNegated)
  }

  /// The only name that it matches; `nil` if there are more.
  public var literal: String? {
    var scalars = Scalars()
    for token in tokens {
      guard case .literal(let scalar) = token else { return nil }
      scalars.append(scalar)
    }
    return String(scalars)
  }

  public func matches(_ name: [UInt8]) -> Bool {
    var steps = 0
    return matches(String(decoding: name, as: UTF8.self).scalars, steps: &steps)
  }

  /// - Parameter steps: counts the work.
  func matches(_ text: Scalars, steps: inout Int) -> Bool {
    var (token, at) = (0, text.startIndex)
    // Only the latest `*` ever has to take more.
    var star: (token: Int, at: Int)?
    while at < text.endIndex {
      steps += 1
      var fits = false
      switch token < tokens.count ? tokens[token] : nil {
      case .any:
        token += 1
        star = (token, at)
        continue
      case .literal(let scalar): fits = scalar == text[at]
      case .set(let ranges, let isNegated):
        steps += ranges.count
        fits = ranges.contains { $0.contains(text[at]) } != isNegated
      case nil: break
      }
      if fits {
        (token, at) = (token + 1, at + 1)
      } else if let last = star {
        (token, at) = (last.token, last.at + 1)
        star = (token, at)
      } else {
        return false
      }
    }
    return tokens[token...].allSatisfy { $0 == .any }
  }
}

/// The parts of a path, without `.` and `..`; it cannot lead above its start.
public func parts(ofPath path: String) -> [String] {
  var parts: [String] = []
  for part in path.scalars.split(separator: "/") where part != ["."] {
    if part == [".", "."] { _ = parts.popLast() } else { parts.append(String(part)) }
  }
  return parts
}
