/// JavaScript made of literals, declared variables and operators, in Lua.
struct Expression {
  var lua: String
  var type: Chart.ValueType

  /// In JavaScript 0 and the empty string are false; in Lua they are true.
  var truth: String { type == .bool ? lua : "(\(lua) ~= \(type == .string ? "\"\"" : "0"))" }

  /// - Returns: `nil` for anything else.
  static func translating(_ source: String, in chart: Chart) -> Expression? {
    guard let tokens = Parser.tokens(of: Array(source.utf8)) else { return nil }
    var parser = Parser(tokens: tokens[...], chart: chart)
    let result = parser.expression(level: 0)
    return parser.tokens.isEmpty ? result : nil
  }

  fileprivate func combined(_ sign: String, _ right: Expression) -> Expression? {
    func infix(_ word: String, _ type: Chart.ValueType) -> Expression {
      Expression(lua: "\(lua) \(word) \(right.lua)", type: type)
    }
    if sign == "||" || sign == "&&" {
      return Expression(lua: "\(truth) \(sign == "||" ? "or" : "and") \(right.truth)", type: .bool)
    }
    // JavaScript converts operands of different types by rules that Lua does not have.
    guard type == right.type else { return nil }
    if sign.begins(with: "==") || sign.begins(with: "!=") { return infix(sign.begins(with: "=") ? "==" : "~=", .bool) }
    guard type != .bool else { return nil }
    if sign.begins(with: "<") || sign.begins(with: ">") { return infix(sign, .bool) }
    if type == .string { return sign == "+" ? infix("..", .string) : nil }
    return sign == "%" ? Expression(lua: "math.fmod(\(lua), \(right.lua))", type: .double) : infix(sign, .double)
  }
}

private struct Parser {
  private static let levels = ["||", "&&", "=== !== == !=", "<= >= < >", "+ -", "* / %"].map { $0.words }
  private static let tokensMax = 200

  var tokens: ArraySlice<String>
  let chart: Chart

  static func tokens(of source: [UInt8]) -> [String]? {
    var tokens: [String] = []
    var rest = source.drop { $0 <= 0x20 }
    while let first = rest.first {
      var count = rest.prefix { $0.isInWord || $0 == UInt8(ascii: "$") || first.isDigit && $0 == UInt8(ascii: ".") }
        .count
      if first == UInt8(ascii: "\"") || first == UInt8(ascii: "'") {
        count = rest.dropFirst().prefix { $0 != first && $0 != UInt8(ascii: "\\") && $0 >= 0x20 }.count + 2
        guard rest.dropFirst(count - 1).first == first else { return nil }
      } else if count == 0 {
        count = levels.joined().first { rest.starts(with: $0.utf8) }?.utf8.count ?? 1
      }
      tokens.append(String(bytes: rest.prefix(count)))
      guard tokens.count <= tokensMax else { return nil }
      rest = rest.dropFirst(count).drop { $0 <= 0x20 }
    }
    return tokens
  }

  mutating func expression(level: Int) -> Expression? {
    guard level < Self.levels.count else { return operand() }
    var left = expression(level: level + 1)
    while let known = left, let sign = tokens.first, Self.levels[level].contains(sign) {
      tokens.removeFirst()
      guard var right = expression(level: level + 1) else { return nil }
      // Lua has one precedence for all comparisons.
      if level == 2, right.lua.contains(where: { $0 == "<" || $0 == ">" }) { right.lua = "(\(right.lua))" }
      left = known.combined(sign, right)
    }
    return left
  }

  private mutating func operand() -> Expression? {
    guard let word = tokens.popFirst() else { return nil }
    if word.isDecimal { return Expression(lua: word, type: .double) }
    if word.begins(with: "\"") || word.begins(with: "'") { return Expression(lua: word, type: .string) }
    switch word {
    case "true", "false": return Expression(lua: word, type: .bool)
    case "(":
      guard let inner = expression(level: 0), tokens.popFirst() == ")" else { return nil }
      return Expression(lua: "(\(inner.lua))", type: inner.type)
    case "!": return operand().map { Expression(lua: "not \($0.truth)", type: .bool) }
    case "-":
      guard let inner = operand(), inner.type == .double, !inner.lua.begins(with: "-") else { return nil }
      return Expression(lua: "-\(inner.lua)", type: .double)
    default: return chart.variables[word].map { Expression(lua: $0.name, type: $0.type) }
    }
  }
}
