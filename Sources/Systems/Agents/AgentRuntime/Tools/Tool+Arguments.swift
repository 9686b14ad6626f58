import JSON

extension Tool {
  private static let exactLimits = JSONLimits(roundsIntegers: false)

  /// Parses the arguments of a model's call. Returns `nil` if they are malformed, or have an integer that would lose
  /// digits. They are then kept as text.
  static func exactArguments(_ text: String) -> JSON? { try? JSON.parse(text, limits: exactLimits) }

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
