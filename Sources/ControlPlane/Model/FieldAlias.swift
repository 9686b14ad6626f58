import JSON

/// A second spelling of a field, so that all kinds accept `image`, `limits`, `restart.limit` and `stopped`. Only the
/// field itself is stored.
///
/// In a schema, `x-alias` is the path of the field from the alias's object, such as `../cpus`. With `x-alias-value`,
/// the alias is a flag that sets the field to that value.
struct FieldAlias: Sendable {
  /// The path of the alias below `spec`.
  let path: [String]
  /// The path of the field that the alias stands for.
  let target: [String]
  private let schema: Schema
  private let flagValue: JSON?
  /// Whether the alias is a CPU quantity while its field is a whole number of CPUs.
  private let isWholeCores: Bool

  /// Returns the aliases in the objects of a schema.
  static func all(in root: JSON, below outer: [String] = []) -> [FieldAlias] {
    func field(_ path: [String]) -> JSON? { root[path: path.flatMap { ["properties", $0] }] }
    return (field(outer)?["properties"]?.objectValue?.members ?? []).flatMap { member -> [FieldAlias] in
      guard let steps = member.value["x-alias"]?.stringValue, let schema = try? Schema(json: member.value) else {
        return all(in: root, below: outer + [member.name])
      }
      var target = outer
      for step in steps.split(separator: "/") {
        if step == ".." {
          _ = target.popLast()
        } else {
          target.append(String(step))
        }
      }
      let alias = FieldAlias(
        path: outer + [member.name], target: target, schema: schema, flagValue: member.value["x-alias-value"],
        isWholeCores: schema == .quantity(.cpu) && field(target)?["type"] == "integer")
      return [alias]
    }
  }

  var name: String { FieldAlias.name(path) }
  var targetName: String { FieldAlias.name(target) }
  private static func name(_ path: [String]) -> String { (["spec"] + path).joined(separator: ".") }

  func isUsed(in spec: JSON) -> Bool { spec[path: path] != nil }

  /// Returns `spec` with the value of the alias moved to its field.
  func resolved(in spec: JSON) throws(APIError) -> JSON {
    guard var value = spec[path: path] else { return spec }
    try schema.validate(value, path: name)
    let rest = spec.removing(path[...])
    if let flagValue, value == false {
      guard rest[path: target] != flagValue else { throw conflictError }
      return rest
    }
    if isWholeCores {
      guard let millicores = Quantity.parse(value, .cpu), millicores.isMultiple(of: 1000) else {
        throw .invalid(name, "is \(value.text())", accepted: "a whole number of CPUs, such as 2")
      }
      value = .integer(millicores / 1000)
    }
    value = flagValue ?? value
    guard rest[path: target] ?? value == value else { throw conflictError }
    return rest.setting(target[...], to: value)
  }

  private var conflictError: APIError { .invalid(name, "contradicts \(targetName)", accepted: "only one of them") }
}

extension JSON {
  fileprivate subscript(path path: [String]) -> JSON? { path.reduce(Optional(self)) { $0?[$1] } }

  /// Returns a copy without the value at `path`. Objects that become empty are removed as well.
  fileprivate func removing(_ path: ArraySlice<String>) -> JSON {
    guard var object = objectValue, let name = path.first else { return self }
    let rest = path.count == 1 ? nil : object[name]?.removing(path.dropFirst())
    object[name] = rest?.objectValue?.isEmpty == true ? .none : rest
    return .object(object)
  }

  /// Returns a copy with the value at `path` set. A non-object along the path is left for validation to report.
  fileprivate func setting(_ path: ArraySlice<String>, to value: JSON) -> JSON {
    guard let name = path.first else { return value }
    guard var object = objectValue else { return self }
    object[name] = (object[name] ?? [:]).setting(path.dropFirst(), to: value)
    return .object(object)
  }
}
