import Model
import Store

/// Finds the resources that remain after an apply and would suffer if a member of its set were pruned.
struct PruningObstacles {
  private let gateway: Gateway
  private let declaredKeys: Set<ResourceKey>
  private let leavingKeys: Set<ResourceKey>
  private let leavingUIDs: Set<String>
  /// For each resource, one that the apply declares inside it.
  private var declaredContents: [ResourceKey: ResourceKey] = [:]
  /// For each resource, one of the apply that uses it.
  private var declaredUsers: [ResourceKey: ResourceKey] = [:]

  /// - Parameters:
  ///   - declared: the resources of the apply.
  ///   - leaving: the members that are to be pruned, as far as is known.
  init(_ gateway: Gateway, declared: [Resource], leaving: [Resource]) {
    self.gateway = gateway
    declaredKeys = Set(declared.map(\.key))
    leavingKeys = Set(leaving.map(\.key))
    leavingUIDs = Set(leaving.map(\.metadata.uid))
    guard !leaving.isEmpty else { return }
    for resource in declared.reversed() {
      for container in gateway.kinds.possibleContainers(of: resource.key) { declaredContents[container] = resource.key }
      for reference in gateway.kinds.references(of: resource) { declaredUsers[reference.target] = resource.key }
    }
  }

  /// Returns why a member must be kept, or `nil` if it can be pruned.
  func reason(toKeep member: Resource, for caller: Caller) async throws -> String? {
    func label(_ key: ResourceKey) -> String {
      gateway.allows(.get, kind: key.kind, name: key.name, by: caller) ? key.label : "a resource"
    }
    if let inner = try await remainingResource(inside: member.key) {
      return "\(label(inner)) is inside it, and is not pruned"
    }
    guard let kind = gateway.kinds[member.kind], kind.isOnlyStored || kind.servesWorkloads else { return nil }
    return try await remainingUser(of: member).map { "\(label($0)) uses it, and is not pruned" }
  }

  private func remainingResource(inside container: ResourceKey) async throws -> ResourceKey? {
    if let declared = declaredContents[container] { return declared }
    for key in try await gateway.keys(inside: container) where !leavingKeys.contains(key) {
      if let resource = try await gateway.present(key), !endsWithMember(resource) { return key }
    }
    return nil
  }

  private func remainingUser(of member: Resource) async throws -> ResourceKey? {
    if let declared = declaredUsers[member.key] { return declared }
    for user in try await gateway.store.users(of: member.key) where !user.isDeleting && !endsWithMember(user) {
      let key = gateway.kinds.maker(of: user) ?? user.key
      // What the apply declares again has been judged by its new spec.
      guard !leavingKeys.contains(key), !declaredKeys.contains(key) else { continue }
      if try await gateway.present(key)?.isDeleting == false { return key }
    }
    return nil
  }

  /// Whether a controller has made the resource for a leaving member, as with the run of a job or the agent of a swarm.
  /// Such a resource has the member's uid in an annotation.
  private func endsWithMember(_ resource: Resource) -> Bool {
    resource.metadata.annotations.values.contains(where: leavingUIDs.contains)
  }
}
