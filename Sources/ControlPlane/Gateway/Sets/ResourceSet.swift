import Model

/// The resources that were applied under one name. Pruning removes those that an apply of the set no longer declares.
public struct ResourceSet: Sendable {
  /// Has the name of the set; empty: the resource is kept out of all sets.
  static let label = "aether/set"
  /// Has the kind and name under which the resource joined. What inherits the metadata of a member is thus no member.
  static let proof = "aether/set-member"

  let name: String

  init(_ name: String) throws(APIError) {
    guard ResourceName.isValid(name), !name.contains("/") else {
      throw .invalid("set", "is \"\(name.prefix(80))\"", accepted: "1 to 63 of a-z, A-Z, 0-9 and -")
    }
    self.name = name
  }

  private static func identity(_ resource: Resource) -> String { "\(resource.kind)/\(resource.metadata.name)" }

  static func name(of resource: Resource) -> String? {
    guard resource.metadata.annotations[proof] == identity(resource) else { return nil }
    return resource.metadata.labels[label].flatMap { $0.isEmpty ? nil : $0 }
  }

  /// The resource as a member. One of another set changes over only if its label says so.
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
    resource.metadata.annotations[ResourceSet.proof] = ResourceSet.identity(resource)
    return resource
  }

  /// A write that says nothing about sets leaves a member in its set.
  static func keepingMembership(_ resource: Resource, previous: Resource?) -> Resource {
    guard let name = previous.flatMap(name), resource.metadata.labels[label] ?? name == name else { return resource }
    var resource = resource
    resource.metadata.labels[label] = name
    resource.metadata.annotations[proof] = identity(resource)
    return resource
  }
}
