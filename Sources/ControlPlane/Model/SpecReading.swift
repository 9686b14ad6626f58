import JSON

/// Helpers to read a specification that was already validated against its schema.
extension JSON {
  public func quantity(_ name: String, _ unit: Quantity.Unit) -> Int64? {
    self[name].flatMap { Quantity.parse($0, unit) }
  }

  public func flag(_ name: String) -> Bool? { self[name]?.boolValue }

  /// An object with only the named members, as far as they exist.
  public func members(_ names: String...) -> JSON {
    var object: JSONObject = [:]
    for name in names { object[name] = self[name] }
    return .object(object)
  }
}
