import Arguments
import Glibc
import JSON
import Model
import Substitution
import YAML

/// The values that a command has for `${NAME}` in files.
public struct Variables: Sendable {
  /// Of `--var`.
  var given: [String: String] = [:]
  /// Of `--env-file`; `nil`: there is none.
  var filed: [String: String]?

  public static let options: [Option] = [
    .value("var", nil, "NAME=VALUE", "Set ${NAME} in files that begin with a variables: section", isRepeatable: true),
    .value(
      "env-file", nil, "FILE", "Read variables from a file, one NAME=VALUE per line", isRepeatable: true,
      completion: .files),
  ]

  public init() {}

  public init(_ arguments: ParsedArguments) throws {
    for word in arguments.all("var") {
      let name = String(String.UnicodeScalarView(word.unicodeScalars.prefix { $0 != "=" }))
      guard Interpolation.isName(name), name.utf8.count < word.utf8.count else {
        throw UsageError(
          "--var is not NAME=VALUE; a name has letters, digits and _, and does not start with a digit",
          path: arguments.path)
      }
      given[name] = String(decoding: word.utf8.dropFirst(name.utf8.count + 1), as: UTF8.self)
    }
    for file in arguments.all("env-file") {
      let (earlier, given) = (filed ?? [:], given)
      let values = try EnvFile.values(try File.read(file) ?? [], file: file) {
        given[$0] ?? earlier[$0] ?? Variables.environment($0)
      }
      filed = earlier.merging(values) { $1 }
    }
  }

  private static func environment(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

  /// The environment counts only for names that a file declares, so that `${HOME}` in a script is not taken from here.
  ///
  /// - Parameter declared: with their defaults.
  func value(_ name: String, declared: [String: String?]) -> String? {
    if let value = given[name] { return value }
    guard let fallback = declared[name] else { return filed?[name] }
    return Variables.environment(name) ?? filed?[name] ?? fallback
  }
}

extension YAMLNode {
  /// With the variables in its texts replaced. It is parsed already, so a value cannot add structure.
  func interpolated(in file: String, _ value: (String) -> String?) throws(APIError) -> YAMLNode {
    switch content {
    case .scalar(.string(let text)):
      do { return YAMLNode(.scalar(.string(try Interpolation().expand(text, value))), position) } catch {
        throw APIError(.invalid, "\(file):\(position): \(error.message)")
      }
    case .scalar: return self
    case .sequence(let items):
      return YAMLNode(
        .sequence(try items.map { item throws(APIError) in try item.interpolated(in: file, value) }), position)
    case .mapping(var members):
      for (index, member) in members.enumerated() {
        guard !member.name.contains("${") else {
          throw APIError(.invalid, "\(file):\(member.position): variables are allowed in values, not in field names")
        }
        members[index].value = try member.value.interpolated(in: file, value)
      }
      return YAMLNode(.mapping(members), position)
    }
  }
}

extension Schema {
  /// Variables are text. Where the schema takes a number, or true or false, text that says one becomes one.
  func converting(_ value: JSON) -> JSON {
    switch (self, value) {
    case (.object(let rule), .object(let object)):
      var other: Schema?
      if case .schema(let schema) = rule.additional { other = schema }
      let members = object.members.map { member in
        let schema = rule.properties.first { $0.name == member.name }?.schema ?? other
        return JSONObject.Member(member.name, schema?.converting(member.value) ?? member.value)
      }
      return .object(JSONObject(uniqueMembers: members))
    case (.array(let schema, _), .array(let items)): return .array(items.map(schema.converting))
    case (.integer, .string(let text)), (.number, .string(let text)):
      guard let number = try? JSON.parse(text), number.doubleValue != nil else { return value }
      return number
    case (.boolean, .string(let text)): return Bool(text.lowercased()).map { .bool($0) } ?? value
    case (.oneOf(let options), _):
      let candidates = [value] + options.map { $0.converting(value) }
      return candidates.first { (try? validate($0, path: "")) != nil } ?? value
    default: return value
    }
  }
}
