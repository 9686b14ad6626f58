import Model
import Store

/// Finds the resources that remain after an apply and would suffer if a member of its set were pruned.
struct PruningObstacles {
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let authorizer: Authorizer
  private let declaredKeys: Set<ResourceKey>
  private let leavingKeys: Set<ResourceKey>
  private let leavingUIDs: Set<String>
  /// Maps a resource to one that the apply declares inside it.
  private var declaredContents: [ResourceKey: ResourceKey] = [:]
  /// Maps a resource to one of the apply that uses it.
  private var declaredUsers: [ResourceKey: ResourceKey] = [:]

  /// - Parameters:
  ///   - declared: the resources of the apply.
  ///   - leaving: the members that are to be pruned, as far as is known.
  init(store: ResourceStore, kinds: KindRegistry, authorizer: Authorizer, declared: [Resource], leaving: [Resource]) {
    self.store = store
    self.kinds = kinds
    self.authorizer = authorizer
    declaredKeys = Set(declared.map(\.key))
    leavingKeys = Set(leaving.map(\.key))
    leavingUIDs = Set(leaving.map(\.metadata.uid))
    guard !leaving.isEmpty else { return }
    for resource in declared.reversed() {
      for container in kinds.possibleContainers(of: resource.key) { declaredContents[container] = resource.key }
      for reference in kinds.references(of: resource) { declaredUsers[reference.target] = resource.key }
    }
  }

  /// Returns why a member must be kept, or `nil` if it can be pruned.
  func reason(toKeep member: Resource, for caller: Caller) async throws -> String? {
    func label(_ key: ResourceKey) -> String {
      authorizer.allowsReading(key, by: caller) ? key.label : "a resource"
    }
    if let inner = try await remainingResource(inside: member.key) {
      return "it still contains \(label(inner))"
    }
    guard let kind = kinds[member.kind], kind.isOnlyStored || kind.servesWorkloads else { return nil }
    return try await remainingUser(of: member).map { "it is still used by \(label($0))" }
  }

  private func remainingResource(inside container: ResourceKey) async throws -> ResourceKey? {
    if let declared = declaredContents[container] { return declared }
    for key in try await store.keys(inside: container, among: kinds) where !leavingKeys.contains(key) {
      if let resource = try await store.find(key), !endsWithMember(resource) { return key }
    }
    return nil
  }

  private func remainingUser(of member: Resource) async throws -> ResourceKey? {
    if let declared = declaredUsers[member.key] { return declared }
    for user in try await store.users(of: member.key) where !user.isDeleting && !endsWithMember(user) {
      let key = kinds.maker(of: user) ?? user.key
      // What the apply declares again has been judged by its new spec.
      guard !leavingKeys.contains(key), !declaredKeys.contains(key) else { continue }
      if try await store.find(key)?.isDeleting == false { return key }
    }
    return nil
  }

  /// Whether a controller has made the resource for a leaving member, as with the run of a job or the agent of a swarm.
  /// Such a resource has the member's uid in an annotation.
  private func endsWithMember(_ resource: Resource) -> Bool {
    resource.metadata.annotations.values.contains(where: leavingUIDs.contains)
  }
}
