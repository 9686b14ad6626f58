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
    if services.contains(where: { type(of: $0).administratorKinds.contains(kind.kind) }) {
      try caller.requireAdministrator()
    }
    if let previous, kind.haveSameSpec(previous, resource) { return }
    for access in services.accesses(of: resource, previous: previous) {
      try authorizer.authorize(access.action, kind: access.kind, name: access.name, by: caller)
    }
    let requests = kind.rights(resource) + services.flatMap { $0.rights(of: resource) }
    for request in requests { try authorizer.authorize(request, by: caller) }
  }

  /// Refuses a caller who has lost a role since a workload was created, and could not declare it now.
  ///
  /// Commands in a workload have its permissions on the node, and those of the resources around it.
  func requireFormerRights(toEnter key: ResourceKey, by caller: Caller) async throws {
    guard !caller.isAdministrator, let demotedAt = users.user(named: caller.account)?.demotedAt,
      let kind = kinds[key.kind]
    else { return }
    if let resource = try await store.find(key), resource.metadata.createdAt < Timestamp(demotedAt) + .seconds(1) {
      do throws(APIError) {
        for request in kind.rights(resource) { try authorizer.authorize(request, by: caller) }
      } catch {
        throw APIError(
          .forbidden, "\(kind.singular) \(key.name) is from before \(caller.account) lost a role: \(error.message)")
      }
    }
    guard kind.parentKind != nil, let parent = kind.container(of: key) else { return }
    try await requireFormerRights(toEnter: parent, by: caller)
  }
}
