import HTTPServer
import Model
import Store

extension KindRegistry {
  /// The kind with exactly this plural.
  subscript(plural plural: String) -> KindDefinition? { kinds.first { $0.plural == plural } }

  /// Returns the kind that the path parameter `kinds` names.
  func kind(in context: HTTPContext) throws(APIError) -> KindDefinition {
    let plural = context.parameter("kinds")
    guard let kind = self[plural: plural] else {
      let accepted = kinds.map(\.plural).joined(separator: ", ")
      throw APIError(.notFound, "unknown kind \"\(plural.prefix(80))\"; accepted: \(accepted)")
    }
    return kind
  }

  /// Returns the key of the caller's resource that the path parameters `kinds` and `name` identify.
  func key(in context: HTTPContext) throws(APIError) -> ResourceKey {
    try key(kind: kind(in: context).kind, in: context)
  }

  /// Returns the key of the caller's resource that the path parameter `name` identifies.
  func key(kind: String, in context: HTTPContext) throws(APIError) -> ResourceKey {
    let name = context.parameter("name")
    // Whether the kind allows underscores does not matter for reading.
    guard ResourceName.isValid(name, allowsUnderscores: true) else {
      throw .invalid("name", "is \"\(name.prefix(80))\"", accepted: ResourceName.accepted)
    }
    return ResourceKey(owner: try context.caller().owner(of: self[kind]), kind: kind, name: name)
  }

  /// Returns a resource as clients read it.
  ///
  /// Nothing reports a status for most kinds that are only stored, so they are ready as soon as they are declared.
  /// Approvers are pending until they report whether they can decide.
  func withImpliedStatus(_ resource: Resource) -> Resource {
    guard let kind = self[resource.kind], kind.isOnlyStored, !kind.hasOwnStatus else { return resource }
    var resource = resource
    if !kind.approves {
      resource.status = ["phase": "Ready", "observedGeneration": .integer(resource.metadata.generation)]
    } else if resource.phase == nil {
      resource.status = ["phase": "Pending"]
    }
    return resource
  }

  /// Whether resources of a kind only hold something for workloads to use, as secrets and configs do.
  func isValue(_ kind: String) -> Bool {
    guard let kind = self[kind] else { return false }
    return kind.isOnlyStored && !kind.approves
  }
}

extension KindDefinition {
  /// Whether two resources of this kind have the same spec once defaults are filled in.
  func haveSameSpec(_ first: Resource, _ second: Resource) -> Bool {
    schema.fillingDefaults(first.spec) == schema.fillingDefaults(second.spec)
  }
}

extension ResourceStore {
  /// Returns the keys of the resources inside one, at every depth, except those that are being deleted.
  func keys(inside outer: ResourceKey, among kinds: KindRegistry) async throws -> [ResourceKey] {
    var found: [ResourceKey] = []
    for kind in kinds.kinds where kind.containerKind == outer.kind {
      found += try await keys(of: kind.kind, inside: outer)
    }
    return found
  }
}

extension [any Service] {
  /// Returns the service that defines a kind.
  func defining(_ kind: String) -> (any Service)? { first { $0.defines(kind) } }

  /// Returns what declaring a resource does to other resources, according to all services.
  func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    flatMap { type(of: $0).accesses(of: resource, previous: previous) }
  }
}

extension Service {
  /// Whether a kind is one of this service's.
  func defines(_ kind: String) -> Bool { Self.kinds.contains { $0.definition.kind == kind } }
}
