/// The Lua translation of a JavaScript expression that consists of literals, declared variables and operators.
struct Expression {
  var lua: String
  var type: Chart.ValueType

  /// The expression as a Lua condition. In JavaScript 0 and the empty string are false, but in Lua they are true.
  var asCondition: String {
    switch type {
    case .bool: lua
    case .string: "(\(lua) ~= \"\")"
    case .double, .int: "(\(lua) ~= 0)"
    }
  }

  /// Translates JavaScript, or returns `nil` if it uses anything but literals, the chart's variables and operators.
  static func translating(_ source: String, in chart: Chart) -> Expression? {
    guard let tokens = Parser.tokens(of: Array(source.utf8)) else { return nil }
    var parser = Parser(tokens: tokens[...], chart: chart)
    let result = parser.expression(level: 0)
    return parser.tokens.isEmpty ? result : nil
  }

  /// Applies a binary JavaScript operator, or returns `nil` if it has no translation for the types of the operands.
  fileprivate func applying(_ symbol: String, _ right: Expression) -> Expression? {
    func infix(_ luaSymbol: String, _ type: Chart.ValueType) -> Expression {
      Expression(lua: "\(lua) \(luaSymbol) \(right.lua)", type: type)
    }
    if symbol == "||" { return Expression(lua: "\(asCondition) or \(right.asCondition)", type: .bool) }
    if symbol == "&&" { return Expression(lua: "\(asCondition) and \(right.asCondition)", type: .bool) }
    // JavaScript converts operands of different types by rules that Lua does not have.
    guard type == right.type else { return nil }
    if symbol == "==" || symbol == "===" { return infix("==", .bool) }
    if symbol == "!=" || symbol == "!==" { return infix("~=", .bool) }
    guard type != .bool else { return nil }
    if symbol.begins(with: "<") || symbol.begins(with: ">") { return infix(symbol, .bool) }
    if type == .string { return symbol == "+" ? infix("..", .string) : nil }
    // Lua's own `%` takes the sign of the divisor, and JavaScript's that of the dividend.
    if symbol == "%" { return Expression(lua: "math.fmod(\(lua), \(right.lua))", type: .double) }
    return infix(symbol, .double)
  }
}

/// A recursive-descent parser that translates as it goes.
private struct Parser {
  /// The binary operators by precedence, from the lowest to the highest. An operator comes before its own prefixes.
  private static let operatorLevels = ["||", "&&", "=== !== == !=", "<= >= < >", "+ -", "* / %"].map { $0.fields }
  /// The index of the equality operators in `operatorLevels`.
  private static let equalityLevel = 2
  /// The number of tokens in the longest expression that is translated, which also limits the depth of the recursion.
  private static let tokensMax = 200

  /// The tokens that have not been parsed yet.
  var tokens: ArraySlice<String>
  let chart: Chart

  /// Splits JavaScript into tokens. Returns `nil` if there are too many, or if a string literal is not supported.
  static func tokens(of source: [UInt8]) -> [String]? {
    var tokens: [String] = []
    var rest = source.drop { $0.isSpaceOrControl }
    while !rest.isEmpty {
      guard let length = tokenLength(at: rest) else { return nil }
      tokens.append(String(bytes: rest.prefix(length)))
      guard tokens.count <= tokensMax else { return nil }
      rest = rest.dropFirst(length).drop { $0.isSpaceOrControl }
    }
    return tokens
  }

  /// Returns the length of the first token, or `nil` for a string that is not closed or that has an escape or a control
  /// character.
  private static func tokenLength(at source: ArraySlice<UInt8>) -> Int? {
    let first = source[source.startIndex]
    if first.isQuote {
      let content = source.dropFirst().prefix { $0 != first && $0 != UInt8(ascii: "\\") && $0 >= UInt8(ascii: " ") }
      let isClosed = source.dropFirst(1 + content.count).first == first
      return isClosed ? content.count + 2 : nil
    }
    let nameOrNumber = source.prefix { byte in
      let isDecimalPoint = first.isDigit && byte == UInt8(ascii: ".")
      return byte.isInIdentifier || byte == UInt8(ascii: "$") || isDecimalPoint
    }
    if !nameOrNumber.isEmpty { return nameOrNumber.count }
    let symbol = operatorLevels.joined().first { source.starts(with: $0.utf8) }
    return symbol?.utf8.count ?? 1
  }

  /// Parses an expression whose binary operators have at least the precedence `level`.
  mutating func expression(level: Int) -> Expression? {
    guard level < Self.operatorLevels.count else { return operand() }
    var result = expression(level: level + 1)
    while let left = result, let symbol = tokens.first, Self.operatorLevels[level].contains(symbol) {
      tokens.removeFirst()
      guard var right = expression(level: level + 1) else { return nil }
      // Lua has one precedence for all comparisons.
      if level == Self.equalityLevel, right.lua.contains(where: { $0 == "<" || $0 == ">" }) {
        right.lua = "(\(right.lua))"
      }
      result = left.applying(symbol, right)
    }
    return result
  }

  /// Parses a literal, a variable, an expression in parentheses, or a unary operator with its operand.
  private mutating func operand() -> Expression? {
    guard let token = tokens.popFirst() else { return nil }
    if token.isDecimal { return Expression(lua: token, type: .double) }
    if token.utf8.first?.isQuote == true { return Expression(lua: token, type: .string) }
    switch token {
    case "true", "false":
      return Expression(lua: token, type: .bool)
    case "(":
      guard let inner = expression(level: 0), tokens.popFirst() == ")" else { return nil }
      return Expression(lua: "(\(inner.lua))", type: inner.type)
    case "!":
      return operand().map { Expression(lua: "not \($0.asCondition)", type: .bool) }
    case "-":
      // Two minus signs in a row would begin a comment in Lua.
      guard let inner = operand(), inner.type == .double, !inner.lua.begins(with: "-") else { return nil }
      return Expression(lua: "-\(inner.lua)", type: .double)
    default:
      return chart.variables[token].map { Expression(lua: $0.name, type: $0.type) }
    }
  }
}
