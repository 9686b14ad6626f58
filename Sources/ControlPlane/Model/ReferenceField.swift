import JSON

/// One use of a resource by another, such as the mount of a volume.
public struct ResourceReference: Sendable, Hashable {
  /// The resource that is used. It need not exist.
  public var target: ResourceKey
  /// The field of the user that names the target, such as `spec.mounts[0].volume`.
  public var field: String
  /// Whether the user may change the target's files.
  public var isWritable: Bool

  public init(target: ResourceKey, field: String, isWritable: Bool = false) {
    self.target = target
    self.field = field
    self.isWritable = isWritable
  }
}

/// A field of a spec that holds the name of another resource of the same owner.
///
/// A schema marks such a field with `"x-refers-to": KIND`. With `"x-with-port": true` the value is `NAME/PORT`. The
/// reference is writable if the `mode` field beside it is `readWrite`.
struct ReferenceField: Sendable, Hashable {
  enum Step: Sendable, Hashable {
    case member(String)
    /// Every item of an array.
    case items
    /// Every value of an object whose member names are free, such as `environment`.
    case values
  }

  let path: [Step]
  let targetKind: String
  let endsWithPort: Bool
  /// The default of the `mode` field beside this one, or `nil` if there is no such field.
  let defaultMode: String?

  /// Returns the reference fields of a schema.
  static func all(in schema: JSON, at path: [Step] = [], defaultMode: String? = nil) -> [ReferenceField] {
    if let kind = schema["x-refers-to"]?.stringValue {
      let endsWithPort = schema["x-with-port"] == true
      return [ReferenceField(path: path, targetKind: kind, endsWithPort: endsWithPort, defaultMode: defaultMode)]
    }
    var fields: [ReferenceField] = []
    let siblingMode = schema["properties"]?["mode"]?["default"]?.stringValue
    for property in schema["properties"]?.objectValue?.members ?? [] {
      fields += all(in: property.value, at: path + [.member(property.name)], defaultMode: siblingMode)
    }
    if let items = schema["items"] { fields += all(in: items, at: path + [.items]) }
    if let values = schema["additionalProperties"] { fields += all(in: values, at: path + [.values]) }
    for alternative in schema["oneOf"]?.arrayValue ?? [] {
      fields += all(in: alternative, at: path).filter { !fields.contains($0) }
    }
    return fields
  }

  /// Appends the references that a resource has in this field.
  func collect(from resource: Resource, into references: inout [ResourceReference]) {
    visit(resource.spec, remaining: path[...], field: "spec", mode: nil) { value, field, mode in
      guard let name = endsWithPort ? ResourceName.parent(value) : value else { return }
      let target = ResourceKey(owner: resource.metadata.owner, kind: targetKind, name: name)
      let isWritable = defaultMode != nil && (mode ?? defaultMode) == "readWrite"
      references.append(ResourceReference(target: target, field: field, isWritable: isWritable))
    }
  }

  /// Calls `body` with each string at the end of the remaining steps.
  private func visit(
    _ json: JSON, remaining: ArraySlice<Step>, field: String, mode: String?,
    _ body: (_ value: String, _ field: String, _ mode: String?) -> Void
  ) {
    let rest = remaining.dropFirst()
    switch remaining.first {
    case nil:
      if let value = json.stringValue { body(value, field, mode) }
    case .member(let name):
      guard let member = json[name] else { return }
      visit(member, remaining: rest, field: "\(field).\(name)", mode: json["mode"]?.stringValue, body)
    case .items:
      for (index, item) in (json.arrayValue ?? []).enumerated() {
        visit(item, remaining: rest, field: "\(field)[\(index)]", mode: nil, body)
      }
    case .values:
      for member in json.objectValue?.members ?? [] {
        visit(member.value, remaining: rest, field: "\(field).\(member.name)", mode: nil, body)
      }
    }
  }
}
