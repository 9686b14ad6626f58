import Identity
import Model
import Store

/// Authorizes what the spec of a resource asks for: access to other resources, and permissions on the node.
final class SpecAuthorizer: Sendable {
  private let authorizer: Authorizer
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let services: [any Service]
  private let users: UserIssuer

  init(authorizer: Authorizer, store: ResourceStore, kinds: KindRegistry, services: [any Service], users: UserIssuer) {
    self.authorizer = authorizer
    self.store = store
    self.kinds = kinds
    self.services = services
    self.users = users
  }

  /// Refuses a resource that needs permissions which the caller lacks. A stored spec may be sent again unchanged.
  func authorize(
    _ resource: Resource, _ kind: KindDefinition, previous: Resource?, by caller: Caller
  ) throws(APIError) {
    guard !caller.isAdministrator else { return }
    if isOnlyForAdministrators(kind) { try caller.requireAdministrator() }
    if let previous, kind.haveSameSpec(previous, resource) { return }
    for access in services.accesses(of: resource, previous: previous) {
      try authorizer.authorize(access.action, kind: access.kind, name: access.name, by: caller)
    }
    for request in nodeRights(of: resource, kind) { try authorizer.authorize(request, by: caller) }
  }

  /// Returns the fields of a resource that need a permission on the node which the caller lacks. If only administrators
  /// may declare its kind, that is the field `kind`.
  func forbiddenFields(of resource: Resource, _ kind: KindDefinition, for caller: Caller) -> [String] {
    guard !caller.isAdministrator else { return [] }
    if isOnlyForAdministrators(kind) { return ["kind"] }
    let refused = nodeRights(of: resource, kind).filter { (try? authorizer.authorize($0, by: caller)) == nil }
    return Set(refused.map(\.field)).sorted()
  }

  private func isOnlyForAdministrators(_ kind: KindDefinition) -> Bool {
    services.contains { type(of: $0).administratorKinds.contains(kind.kind) }
  }

  private func nodeRights(of resource: Resource, _ kind: KindDefinition) -> [NodeRight.Request] {
    kind.rights(resource) + services.flatMap { $0.rights(of: resource) }
  }

  /// Refuses a caller who has been removed or has lost a role since a workload was created, and could not declare it now.
  ///
  /// Commands in a workload have its permissions on the node, and those of the resources around it.
  func requireFormerRights(toEnter key: ResourceKey, by caller: Caller) async throws {
    let isRemoved = users.removedUser(named: caller.account) != nil
    let demotedAt = users.user(named: caller.account)?.demotedAt.map { Timestamp($0) + .seconds(1) }
    guard !caller.isAdministrator, isRemoved || demotedAt != nil, let kind = kinds[key.kind] else { return }
    if let resource = try await store.find(key), demotedAt.map({ resource.metadata.createdAt < $0 }) ?? true {
      do throws(APIError) {
        for request in kind.rights(resource) { try authorizer.authorize(request, by: caller) }
      } catch {
        let event = isRemoved ? "was removed" : "lost a role"
        throw APIError(
          .forbidden, "\(kind.singular) \(key.name) is from before \(caller.account) \(event): \(error.message)")
      }
    }
    guard kind.parentKind != nil, let parent = kind.container(of: key) else { return }
    try await requireFormerRights(toEnter: parent, by: caller)
  }
}
