import JSON
import Model

/// A template with the syntax of `kubectl -o jsonpath=`: text, and in braces paths, quoted text, or `range PATH` up to
/// `end`.
public struct JSONPathTemplate {
  private indirect enum Part {
    case text(String)
    case path(JSONPath)
    case range(JSONPath, [Part])
  }

  private let parts: [Part]

  /// - Throws: ``JSONPath/Problem``
  public init(_ template: String) throws {
    var reader = JSONPath.Reader(template)
    // A single path needs no braces.
    if template.hasPrefix(".") || template.hasPrefix("$") || template.hasPrefix("[") {
      parts = [.path(try JSONPath(template))]
      return
    }
    parts = try JSONPathTemplate.parts(&reader, isInRange: false)
  }

  public func text(of value: JSON) -> String { JSONPathTemplate.text(parts, value) }

  private static func text(_ parts: [Part], _ value: JSON) -> String {
    parts.map { part in
      switch part {
      case .text(let text): text
      case .path(let path):
        path.values(in: value).map { $0.stringValue ?? $0.text() }.joined(separator: " ")
      case .range(let path, let inner): path.values(in: value).map { text(inner, $0) }.joined()
      }
    }.joined()
  }

  private static func parts(_ reader: inout JSONPath.Reader, isInRange: Bool) throws -> [Part] {
    var parts: [Part] = []
    while !reader.isAtEnd {
      let text = reader.take { $0 != "{" }
      if !text.isEmpty { parts.append(.text(text)) }
      guard reader.skip("{") else { break }
      reader.skipSpace()
      if reader.skip("end") {
        guard isInRange else { throw reader.problem("end without a range") }
        try reader.expect("}")
        return parts
      }
      if reader.skip("range ") {
        let path = try JSONPath(&reader)
        try reader.expect("}")
        parts.append(.range(path, try self.parts(&reader, isInRange: true)))
        continue
      }
      if let quote = reader.next, quote == "\"" || quote == "'" {
        parts.append(.text(try reader.quoted()))
      } else {
        parts.append(.path(try JSONPath(&reader)))
      }
      try reader.expect("}")
    }
    if isInRange { throw reader.problem("a range without {end}") }
    return parts
  }
}

/// A path to values in a JSON document, such as `.items[*].metadata.name` or `[?(@.status.phase=="Running")]`.
public struct JSONPath {
  public struct Problem: Error, CustomStringConvertible {
    public var description: String
  }

  fileprivate enum Step {
    case member(String)
    case every
    case descendants
    case index(Int)
    case slice(Int?, Int?)
    case filter(JSONPath, Comparison?)
  }

  fileprivate struct Comparison {
    var operation: String
    var value: JSON
  }

  private var steps: [Step] = []

  public init(_ text: String) throws {
    var reader = Reader(text)
    try self.init(&reader)
    if !reader.isAtEnd { throw reader.problem("unexpected text after the path") }
  }

  fileprivate init(_ reader: inout Reader) throws {
    reader.skipSpace()
    _ = reader.skip("$") || reader.skip("@")
    while true {
      if reader.skip("..") {
        steps.append(.descendants)
        if reader.next != "[" { steps.append(reader.skip("*") ? .every : .member(try reader.name())) }
      } else if reader.skip(".") {
        // `.` alone is the whole document, and `.[0]` is the same as `[0]`.
        if reader.skip("*") {
          steps.append(.every)
        } else if let next = reader.next, next != "[", next != "}", next != ")", next != " " {
          steps.append(.member(try reader.name()))
        }
      } else if reader.skip("[") {
        steps.append(try JSONPath.bracket(&reader))
      } else {
        break
      }
    }
    reader.skipSpace()
  }

  private static func bracket(_ reader: inout Reader) throws -> Step {
    let step: Step
    if reader.skip("*") {
      step = .every
    } else if reader.skip("?(") {
      let path = try JSONPath(&reader)
      var comparison: Comparison?
      if let operation = ["==", "!=", "<=", ">=", "<", ">"].first(where: { reader.skip($0) }) {
        reader.skipSpace()
        comparison = Comparison(operation: operation, value: try reader.literal())
        reader.skipSpace()
      }
      try reader.expect(")")
      step = .filter(path, comparison)
    } else if reader.next == "'" || reader.next == "\"" {
      step = .member(try reader.quoted())
    } else {
      let first = reader.number()
      if reader.skip(":") {
        step = .slice(first, reader.number())
      } else if let first {
        step = .index(first)
      } else {
        throw reader.problem("in brackets: a number, *, a quoted name, or ?(…)")
      }
    }
    try reader.expect("]")
    return step
  }

  /// The values that the path selects; empty if a part is missing.
  public func values(in value: JSON) -> [JSON] {
    var found = [value]
    for step in steps { found = found.flatMap { JSONPath.values(step, $0) } }
    return found
  }

  private static func values(_ step: Step, _ value: JSON) -> [JSON] {
    let items = value.arrayValue
    let members = items ?? value.objectValue?.members.map(\.value) ?? []
    switch step {
    case .member(let name): return value[name].map { [$0] } ?? []
    case .every: return members
    case .descendants: return [value] + members.flatMap { values(.descendants, $0) }
    case .index(let index):
      let count = items?.count ?? 0
      let place = index < 0 ? count + index : index
      return (0..<count).contains(place) ? [items?[place] ?? .null] : []
    case .slice(let start, let end):
      let count = items?.count ?? 0
      func place(_ index: Int) -> Int { min(max(index < 0 ? count + index : index, 0), count) }
      let first = place(start ?? 0)
      return items.map { Array($0[first..<max(first, place(end ?? count))]) } ?? []
    case .filter(let path, let comparison):
      return members.filter { member in
        guard let found = path.values(in: member).first else { return false }
        guard let comparison else { return true }
        return comparison.holds(for: found)
      }
    }
  }
}

extension JSONPath.Comparison {
  fileprivate func holds(for found: JSON) -> Bool {
    let order = JSONPath.order(found, value)
    return switch operation {
    case "==": order == 0
    case "!=": order != 0
    case "<": order < 0
    case "<=": order <= 0
    case ">": order > 0
    default: order >= 0
    }
  }
}

extension JSONPath {
  /// Negative if `left` sorts first: numbers by value, everything else as text.
  public static func order(_ left: JSON, _ right: JSON) -> Int {
    if let left = left.doubleValue, let right = right.doubleValue { return left < right ? -1 : left > right ? 1 : 0 }
    let (left, right) = (left.stringValue ?? left.text(), right.stringValue ?? right.text())
    return left < right ? -1 : left > right ? 1 : 0
  }

  /// The same for `--sort-by`, where amounts with units also count by value: `100Mi` before `1G`.
  public static func sortingOrder(_ left: JSON, _ right: JSON) -> Int {
    for unit in [Quantity.Unit.bytes, .cpu, .duration] {
      if let left = Quantity.parse(left, unit), let right = Quantity.parse(right, unit) {
        return left < right ? -1 : left > right ? 1 : 0
      }
    }
    return order(left, right)
  }

  fileprivate struct Reader {
    private let text: [Character]
    private var index = 0

    init(_ text: String) { self.text = Array(text) }

    var isAtEnd: Bool { index >= text.count }
    var next: Character? { isAtEnd ? nil : text[index] }

    func problem(_ what: String) -> Problem { Problem(description: "\(what) (character \(index + 1))") }

    mutating func skip(_ word: String) -> Bool {
      guard text[index...].starts(with: word) else { return false }
      index += word.count
      return true
    }

    mutating func expect(_ word: String) throws {
      skipSpace()
      if !skip(word) { throw problem("\(word) is missing") }
    }

    mutating func skipSpace() { _ = take { $0 == " " } }

    mutating func take(while condition: (Character) -> Bool) -> String {
      let start = index
      while let next, condition(next) { index += 1 }
      return String(text[start..<index])
    }

    /// `\.` is a literal dot in a name.
    mutating func name() throws -> String {
      var name = ""
      while let next, !".[]{}()=!<> ".contains(next) {
        index += 1
        if next == "\\", let escaped = self.next {
          name.append(escaped)
          index += 1
        } else {
          name.append(next)
        }
      }
      if name.isEmpty { throw problem("a name is missing") }
      return name
    }

    mutating func number() -> Int? {
      let start = index
      let digits = take { $0 == "-" || $0.isNumber }
      if let number = Int(digits) { return number }
      index = start
      return nil
    }

    mutating func quoted() throws -> String {
      let quote = next
      var result = ""
      index += 1
      while let next, next != quote {
        index += 1
        guard next == "\\", let escaped = self.next else {
          result.append(next)
          continue
        }
        index += 1
        result.append(["n": "\n", "t": "\t", "r": "\r"][escaped] ?? escaped)
      }
      if isAtEnd { throw problem("the quote is not closed") }
      index += 1
      return result
    }

    mutating func literal() throws -> JSON {
      if next == "'" || next == "\"" { return .string(try quoted()) }
      let word = take { $0 != ")" && $0 != " " }
      return (try? JSON.parse(word)) ?? .string(word)
    }
  }
}
