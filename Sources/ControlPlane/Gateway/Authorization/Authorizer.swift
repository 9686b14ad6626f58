import Dialer
import HTTPServer
import Model

/// Authorization of access to resources, and to the node itself.
extension Gateway {
  /// Refuses what ``Rights`` do not allow the caller; the same for every protocol.
  ///
  /// - Parameters:
  ///   - kind: such as `Cell`.
  ///   - name: `nil`: all resources of that kind.
  /// - Throws: ``APIError`` `forbidden` that names the rules. It does not depend on whether the resource exists.
  public func authorize(
    _ action: AccessAction, kind: String, name: String?, by caller: Caller
  ) throws(APIError) {
    try authorize(action, kind: kind, name.map { .one($0) } ?? .every, by: caller)
  }

  /// The same as a question, for lists and streams, which leave out what is not allowed.
  public func allows(_ action: AccessAction, kind: String, name: String, by caller: Caller) -> Bool {
    caller.isAdministrator || rights(of: caller).allows(action, kind: kind, .one(name), owner: caller.user)
  }

  /// - Parameter kind: `nil`: all kinds.
  public func authorize(
    _ action: AccessAction, kind: String?, _ scope: AccessPolicy.Scope, by caller: Caller
  ) throws(APIError) {
    guard !caller.isAdministrator else { return }
    try rights(of: caller).check(action, kind: kind, scope, owner: caller.user)
  }

  /// The caller as one who acts for another owner: sees that owner's resources, and creates resources of that owner.
  ///
  /// - Throws: ``APIError`` `forbidden` unless the caller is an administrator or a rule gives access to the owner's
  ///   resources. Each access is authorized separately.
  public func caller(_ caller: Caller, actingFor owner: String) throws(APIError) -> Caller {
    guard caller.isAdministrator || rights(of: caller).reaches(owner) else {
      throw APIError(
        .forbidden,
        "acting for \(owner.prefix(80)) requires the role \(Caller.administrator), or a rule in policy.access of the "
          + "daemon's configuration with owners: [\(owner.prefix(80))], or to be in that team (aether user team)",
        field: "Aether-Owner")
    }
    var caller = caller
    caller.user = owner
    return caller
  }

  /// Rejects a resource that needs node rights which the caller does not have. Fields that are already stored may be
  /// sent again unchanged.
  public func authorize(
    _ resource: Resource, _ kind: KindDefinition, previous: Resource?, by caller: Caller
  ) throws(APIError) {
    guard !caller.isAdministrator else { return }
    if services.contains(where: { type(of: $0).administratorKinds.contains(kind.kind) }) {
      try caller.requireAdministrator()
    }
    if let previous, kind.schema.fillingDefaults(previous.spec) == kind.schema.fillingDefaults(resource.spec) { return }
    for access in services.flatMap({ type(of: $0).accesses(of: resource, previous: previous) }) {
      try authorize(access.action, kind: access.kind, name: access.name, by: caller)
    }
    let requests = kind.rights(resource) + services.flatMap { $0.rights(of: resource) }
    for request in requests { try authorize(request, by: caller) }
  }

  /// Commands in a workload have its rights to the node. Who has lost a role since it was created needs them all.
  func requireFormerRights(toEnter key: ResourceKey, by caller: Caller) async throws {
    guard !caller.isAdministrator, let demotedAt = access.users.user(named: caller.account)?.demotedAt,
      let kind = kinds[key.kind]
    else { return }
    if let resource = try await present(key), resource.metadata.createdAt < Timestamp(demotedAt) + .seconds(1) {
      do throws(APIError) { for request in kind.rights(resource) { try authorize(request, by: caller) } } catch {
        throw APIError(
          .forbidden, "\(kind.singular) \(key.name) is from before \(caller.account) lost a role: \(error.message)")
      }
    }
    guard kind.parentKind != nil, let parent = kind.container(of: key) else { return }
    try await requireFormerRights(toEnter: parent, by: caller)
  }

  /// Who acts for another owner has their own rights to the node, not those of that owner.
  public func authorize(_ request: NodeRight.Request, by caller: Caller) throws(APIError) {
    guard !caller.isAdministrator else { return }
    if case .port(let port) = request.right, let reason = ReservedPorts.reason(against: port) {
      throw APIError(.forbidden, "\(request.field): \(reason)", field: request.field)
    }
    let policy = caller.grant?.policy ?? configuration.policy
    try policy.check(request, user: caller.account, roles: caller.roles, look: HostPath.init(at:))
  }
}
