import JSON

extension Tool {
  private static let exactLimits = JSONLimits(roundsIntegers: false)

  /// Parses the arguments of a model's call. Returns `nil` if they are malformed, or have an integer that would lose
  /// digits. They are then kept as text.
  static func exactArguments(_ text: String) -> JSON? { try? JSON.parse(text, limits: exactLimits) }

  /// Unquotes the arguments that are strings although the schema wants another type, as small models often send them.
  /// One that does not spell a value of that type stays as it is.
  static func unquoted(_ arguments: JSONObject, for schema: JSON) -> JSONObject {
    var result = arguments
    for argument in arguments.members {
      guard let text = argument.value.stringValue,
        let type = schema["properties"]?[argument.name]?["type"]?.stringValue,
        type != "string", let value = exactArguments(type == "boolean" ? text.lowercased() : text)
      else { continue }
      let hasType =
        switch type {
        case "boolean": value == true || value == false
        case "integer": value.integerValue != nil
        case "object": value.objectValue != nil
        default: false
        }
      if hasType { result[argument.name] = value }
    }
    return result
  }

  /// Tells the model why a call with these arguments was not run.
  static func refusal(ofArguments text: String) -> Failure {
    do { _ = try JSON.parse(text, limits: exactLimits) } catch {
      if case .roundedInteger(let number) = error.reason {
        return Failure("the number \(number.prefix(80)) is too large to be passed on exactly; send it as a string")
      }
    }
    return Failure("the arguments are not a JSON object")
  }
}
