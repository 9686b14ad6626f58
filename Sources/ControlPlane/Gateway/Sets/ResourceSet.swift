import Model

/// The resources that were applied under one name. Pruning removes those that an apply of the set no longer declares.
public struct ResourceSet: Sendable {
  /// The label that holds the name of a resource's set. An empty value keeps the resource out of all sets.
  static let label = "aether/set"
  /// The annotation that holds the kind and name under which a resource joined its set. A resource that only inherits
  /// the metadata of a member is therefore not a member.
  static let proof = "aether/set-member"

  let name: String

  init(_ name: String) throws(APIError) {
    guard ResourceName.isValid(name), !name.contains("/") else {
      throw .invalid("set", "is \"\(name.prefix(80))\"", accepted: "1 to 63 of a-z, A-Z, 0-9 and -")
    }
    self.name = name
  }

  private static func kindAndName(_ resource: Resource) -> String { "\(resource.kind)/\(resource.metadata.name)" }

  /// Returns the name of the set that a resource belongs to, or `nil` if it is in none.
  static func name(of resource: Resource) -> String? {
    guard resource.metadata.annotations[proof] == kindAndName(resource) else { return nil }
    return resource.metadata.labels[label].flatMap { $0.isEmpty ? nil : $0 }
  }

  /// Returns the resource marked as a member of this set, unless an empty label keeps it out. A member of another set
  /// is refused unless its label names this one.
  func joined(by resource: Resource, previous: Resource?) throws(APIError) -> Resource {
    let field = "metadata.labels.\(ResourceSet.label)"
    let given = resource.metadata.labels[ResourceSet.label]
    if given == "" { return resource }
    if let given, given != name {
      throw .invalid(field, "is \"\(given.prefix(80))\"", accepted: "\(name), the set that is applied, or \"\"")
    }
    if given == nil, let other = previous.flatMap(ResourceSet.name), other != name {
      throw APIError(
        .conflict,
        "\(resource.kind) \"\(resource.metadata.name)\" belongs to the set \(other); the label "
          + "\(ResourceSet.label): \(name) moves it", field: "metadata.name")
    }
    var resource = resource
    resource.metadata.labels[ResourceSet.label] = name
    resource.metadata.annotations[ResourceSet.proof] = ResourceSet.kindAndName(resource)
    return resource
  }

  /// Returns the resource as a member of the set that `previous` is in, unless its label says otherwise. So a write
  /// that says nothing about sets leaves a member in its set.
  static func keepingMembership(_ resource: Resource, previous: Resource?) -> Resource {
    guard let name = previous.flatMap(name), resource.metadata.labels[label] ?? name == name else { return resource }
    var resource = resource
    resource.metadata.labels[label] = name
    resource.metadata.annotations[proof] = kindAndName(resource)
    return resource
  }
}
