import JSON
import Substitution
import YAML

/// Turns the YAML of one file into values: tags, the types of scalars, and variables.
struct Document {
  /// Of all texts of a file after their variables are replaced.
  private static let textBytesMax = 16 << 20

  let file: String
  let variables: [String: String]
  var findings: Findings
  private var textBytes = 0

  init(file: String, variables: [String: String], findings: Findings) {
    (self.file, self.variables, self.findings) = (file, variables, findings)
  }

  /// One value for each document that is not empty.
  mutating func values(of bytes: [UInt8]) -> [Value] {
    do {
      return try YAML.parse(bytes, limits: YAMLLimits(depthMax: 32, documentsMax: 64), resolves: false)
        .map { value($0.root, Place(file: file, line: $0.root.position.line)) }.filter { !$0.isNull }
    } catch {
      findings.error(Place(file: file, line: error.position.line), error.message)
      return []
    }
  }

  private mutating func value(_ node: YAMLNode, _ place: Place) -> Value {
    var result = Value(content: .scalar(.null), place: place)
    guard findings.spend(Findings.valueCost + place.field.utf8.count, at: place) else { return result }
    var isPlain = node.tag == "?"
    switch node.tag {
    case "!reset":
      result.merging = .reset
      return result
    case "!override": (result.merging, isPlain) = (.override, true)
    case nil, "?", "!", "tag:yaml.org,2002:str": break
    case let tag? where tag.hasPrefix("tag:yaml.org,2002:"): isPlain = true
    case let tag?: findings.error(place, "has the tag \(tag.prefix(80)); write !reset, !override, or quotes around it")
    }
    switch node.content {
    case .scalar(let scalar):
      let text = scalar.stringValue ?? ""
      if isPlain, let typed = Self.typed(text) {
        (result.content, result.spelling) = (.scalar(typed), typed.doubleValue == nil ? nil : text)
      } else {
        result.content = .scalar(.string(expanded(text, place)))
      }
    case .sequence(let items):
      result.content = .list(
        items.enumerated().map { value($1, Place(file: file, line: $1.position.line, field: "\(place.field)[\($0)]")) })
    case .mapping(let members):
      result.content = .map(
        members.map { member in
          var inner = place.member(member.name)
          inner.line = member.position.line
          return (member.name, value(member.value, inner))
        })
    }
    return result
  }

  private mutating func expanded(_ text: String, _ place: Place) -> String {
    guard textBytes <= Self.textBytesMax, findings.spend(text.utf8.count, at: place) else { return "" }
    var unset: [String] = []
    do {
      let result = try Interpolation(.compose { unset.append($0) }).expand(text) { name in
        let value = variables[name]
        return findings.spend(Findings.valueCost + (value?.utf8.count ?? 0), at: place) ? value : ""
      }
      for name in unset {
        findings.noteUnset(name, at: place)
        findings.warn(Place(file: file, line: place.line), "the variable \(name) is not set, and counts as empty")
      }
      textBytes += result.utf8.count
      if textBytes > Self.textBytesMax { findings.error(place, "the file grows beyond \(Self.textBytesMax) bytes") }
      return result
    } catch {
      if let name = error.variable { findings.noteUnset(name, at: place) }
      findings.error(place, error.message)
      return text
    }
  }

  /// A plain scalar as Docker Compose reads it: YAML 1.2, but `010` is octal and `1_000` a number. So `22:22`, `no` and
  /// `on` are text. `nil`: text.
  private static func typed(_ text: String) -> JSON? {
    if ["", "~", "null", "Null", "NULL"].contains(text) { return .some(.null) }
    if ["true", "True", "TRUE"].contains(text) { return true }
    if ["false", "False", "FALSE"].contains(text) { return false }
    guard let first = text.first, "0123456789+-.".contains(first), text.utf8.count <= 64 else { return .none }
    let plain = text.filter { $0 != "_" }.lowercased()
    let sign = plain.prefix(first == "-" || first == "+" ? 1 : 0)
    let digits = plain.dropFirst(sign.count)
    for (prefix, radix) in [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8), ("", 10)] where digits.hasPrefix(prefix) {
      let rest = digits.dropFirst(prefix.count)
      if rest.first?.isHexDigit == true, let number = Int64(sign + rest, radix: radix) { return .integer(number) }
    }
    guard digits.allSatisfy({ "0123456789.e+-".contains($0) }), let number = Double(plain), number.isFinite else {
      return .none
    }
    return .number(number)
  }
}
