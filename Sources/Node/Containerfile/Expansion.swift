/// Replaces variables, and removes quotes and escapes, as instructions other than `RUN` need it.
struct Expansion {
  /// What one instruction may grow to; `ENV a=$a$a` doubles a value each time.
  private static let lengthMax = 2 << 20
  private static let stepsMax = 5_000_000
  private static let depthMax = 32

  private let values: [String: String]
  private let escape: Unicode.Scalar
  private var rest = Scalars()
  private var (length, steps, depth) = (0, 0, 0)
  /// Inside a modifier whose word is not used, `${A:?}` must not fail.
  private var isUnused = false

  init(_ values: [String: String], escape: Unicode.Scalar) {
    self.values = values
    self.escape = escape
  }

  mutating func word(_ text: String) throws(ContainerfileError) -> String {
    rest = text.scalars
    return String(try take(until: []))
  }

  /// Words, of which a variable with blanks gives several.
  mutating func fields(_ words: [String]) throws(ContainerfileError) -> [String] {
    var fields: [String] = []
    for text in words { fields += try word(text).scalars.split(whereSeparator: \.isBlank).map { String($0) } }
    return fields
  }

  /// A here-document, in which quotes mean nothing.
  mutating func document(_ text: String) throws(ContainerfileError) -> String {
    rest = text.scalars
    var result = Scalars()
    while let next = rest.popFirst() {
      if next == "\\", let escaped = rest.first, escaped == "$" || escaped == "\\" {
        result.append(rest.removeFirst())
      } else {
        result += next == "$" ? try takeVariable() : [next]
      }
    }
    return String(result)
  }

  /// - Parameter isPattern: escapes stay, for ``Wildcard``.
  private mutating func take(until ends: Scalars, isPattern: Bool = false) throws(ContainerfileError) -> Scalars {
    var result = Scalars()
    while let next = rest.first, !ends.contains(next) {
      rest.removeFirst()
      switch next {
      case "$": result += try takeVariable()
      case "'", "\"": result += try takeQuoted(next)
      case escape: result += (isPattern ? ["\\"] : []) + (rest.popFirst().map { [$0] } ?? [])
      default: result.append(next)
      }
    }
    guard ends.isEmpty || !rest.isEmpty else { throw ContainerfileError("a } is missing after ${") }
    return result
  }

  private mutating func takeQuoted(_ quote: Unicode.Scalar) throws(ContainerfileError) -> Scalars {
    var result = Scalars()
    while let next = rest.popFirst() {
      if next == quote { return result }
      if quote == "\"", next == escape, let escaped = rest.first, ["\"", "$", escape].contains(escaped) {
        result.append(rest.removeFirst())
      } else {
        result += quote == "\"" && next == "$" ? try takeVariable() : [next]
      }
    }
    throw ContainerfileError("the closing \(quote) is missing")
  }

  /// What follows a `$`.
  private mutating func takeVariable() throws(ContainerfileError) -> Scalars {
    let hasBraces = rest.first == "{"
    if hasBraces { rest.removeFirst() }
    let name = rest.first?.isDigit == true ? rest.prefix(while: \.isDigit) : rest.prefix(while: \.isInName)
    rest.removeFirst(name.count)
    guard !name.isEmpty else {
      if hasBraces { throw ContainerfileError("the name of a variable must follow ${") }
      return ["$"]
    }
    var value = values[String(name)]?.scalars
    length += value?.count ?? 0
    if hasBraces {
      depth += 1
      defer { depth -= 1 }
      guard depth <= Self.depthMax else { throw ContainerfileError("variables nest deeper than \(Self.depthMax)") }
      if rest.first != "}" { value = try modified(value, String(name)) }
      rest = rest.dropFirst()
    }
    try checkLimits()
    return value ?? []
  }

  private func checkLimits() throws(ContainerfileError) {
    guard length <= Self.lengthMax else { throw ContainerfileError("the variables expand to more than 2 MiB") }
    guard steps <= Self.stepsMax else { throw ContainerfileError("a value is too long to search it for a pattern") }
  }

  /// Reads a modifier up to the `}`.
  private mutating func modified(_ value: Scalars?, _ name: String) throws(ContainerfileError) -> Scalars? {
    let hasColon = rest.first == ":"
    if hasColon { rest.removeFirst() }
    let isSet = hasColon ? value?.isEmpty == false : value != nil
    guard let modifier = rest.popFirst() else { throw ContainerfileError("a } is missing after ${") }
    switch modifier {
    case "-", "+", "?":
      let wasUnused = isUnused
      isUnused = wasUnused || isSet != (modifier == "+")
      let word = try take(until: ["}"])
      isUnused = wasUnused
      if modifier == "+" { return isSet ? word : nil }
      if modifier == "?", !isSet, !isUnused {
        throw ContainerfileError("\(name): \(word.isEmpty ? "a value is needed" : String(word.prefix(200)))")
      }
      return isSet ? value : word
    case "#" where !hasColon, "%" where !hasColon, "/" where !hasColon:
      let isDoubled = rest.first == modifier
      if isDoubled { rest.removeFirst() }
      let pattern = Wildcard(String(try take(until: modifier == "/" ? ["/", "}"] : ["}"], isPattern: true)))
      guard modifier == "/" else {
        return try removing(pattern, from: value ?? [], atStart: modifier == "#", isLongest: isDoubled)
      }
      if rest.first == "/" { rest.removeFirst() }
      return try replacing(pattern, in: value ?? [], by: try take(until: ["}"]), isEverywhere: isDoubled)
    default:
      throw ContainerfileError(
        "${\(name.prefix(80))\(hasColon ? ":" : "")\(modifier)…} is not supported; accepted: :- - :+ + :? ? # ## % %% / //"
      )
    }
  }

  private mutating func removing(
    _ pattern: Wildcard, from value: Scalars, atStart: Bool, isLongest: Bool
  ) throws(ContainerfileError) -> Scalars {
    for step in 0...value.count {
      let count = isLongest ? value.count - step : step
      steps += 1
      if pattern.matches(atStart ? value.prefix(count) : value.suffix(count), steps: &steps) {
        return atStart ? value.dropFirst(count) : value.dropLast(count)
      }
      try checkLimits()
    }
    return value
  }

  private mutating func replacing(
    _ pattern: Wildcard, in value: Scalars, by replacement: Scalars, isEverywhere: Bool
  ) throws(ContainerfileError) -> Scalars {
    var (result, value) = (Scalars(), value)
    while !value.isEmpty {
      let after = try removing(pattern, from: value, atStart: true, isLongest: true)
      guard after.count < value.count else {
        result.append(value.removeFirst())
        continue
      }
      result += replacement
      length += replacement.count
      try checkLimits()
      value = after
      if !isEverywhere { break }
    }
    return result + value
  }
}
