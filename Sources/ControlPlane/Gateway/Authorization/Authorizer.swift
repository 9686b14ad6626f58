import Dialer
import JSON
import Model

/// Decides what a caller may do with resources and with the node. It answers for every protocol, and never reads the
/// store. Administrators may do everything.
final class Authorizer: Sendable {
  private static let ruleAllowingNothing: JSON = ["actions": []]

  private let policy: NodePolicy
  private let access: Access

  init(policy: NodePolicy, access: Access) {
    self.policy = policy
    self.access = access
  }

  // MARK: Resources

  /// Refuses an action that the caller's ``Rights`` do not allow.
  ///
  /// - Parameter name: the name of the resource, or `nil` for all resources of the kind.
  func authorize(_ action: AccessAction, kind: String, name: String?, by caller: Caller) throws(APIError) {
    try authorize(action, kind: kind, name.map { .one($0) } ?? .every, by: caller)
  }

  /// Refuses an action on a range of resources that the caller's ``Rights`` do not allow.
  ///
  /// - Parameter kind: the kind of the resources, or `nil` for all kinds.
  func authorize(
    _ action: AccessAction, kind: String?, _ scope: AccessPolicy.Scope, by caller: Caller
  ) throws(APIError) {
    guard !caller.isAdministrator else { return }
    if !caller.isRelayed { try access.refuseRemoved(caller.account) }
    try rights(of: caller).check(action, kind: kind, scope, owner: caller.user)
  }

  /// Whether the caller may perform an action on a resource.
  func allows(_ action: AccessAction, kind: String, name: String, by caller: Caller) -> Bool {
    caller.isAdministrator || rights(of: caller).allows(action, kind: kind, .one(name), owner: caller.user)
  }

  /// Whether the caller may read a resource.
  func allowsReading(_ key: ResourceKey, by caller: Caller) -> Bool {
    allows(.get, kind: key.kind, name: key.name, by: caller)
  }

  // MARK: The node

  /// Refuses a use of the node, such as a host path or a port, that the policy does not allow the caller.
  ///
  /// A caller who acts for another owner has their own permissions on the node, not those of that owner.
  func authorize(_ request: NodeRight.Request, by caller: Caller) throws(APIError) {
    guard !caller.isAdministrator else { return }
    if case .port(let port) = request.right, let reason = ReservedPorts.reason(against: port) {
      throw APIError(.forbidden, "\(request.field): \(reason)", field: request.field)
    }
    let policy = caller.grant?.policy ?? self.policy
    try policy.check(request, user: caller.account, roles: caller.roles, look: HostPath.init(at:))
  }

  // MARK: Other owners

  /// Returns the caller acting for another owner, or refuses a caller who has no access to any resource of that owner.
  func caller(_ caller: Caller, actingFor owner: String) throws(APIError) -> Caller {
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

  /// Refuses a workload that calls with its own identity, unless a rule gives it access to the owner for whom it acts.
  func requireRule(forWorkload caller: Caller) throws(APIError) {
    guard caller.workloadOwner != nil, !rights(of: caller).reaches(caller.user) else { return }
    throw APIError(
      .forbidden,
      "\(caller.account) has no permissions; a rule in policy.access of the daemon's configuration can name it in "
        + "identities")
  }

  /// Returns the tenures of an owner and of all users who may act for that owner.
  func tenures(reaching owner: String) -> [String] {
    let knownUsers = access.users.users.map(\.name) + access.issuedRoles.users
    let usersWithAccess = knownUsers.filter { name in
      (try? caller(access.caller(owning: name), actingFor: owner)) != nil
    }
    return Set(([owner] + usersWithAccess).compactMap { access.tenure(of: $0) }).sorted()
  }

  // MARK: Rules

  /// Returns the rules that apply to the caller.
  ///
  /// They are looked up by name for each decision, so that a change applies at once, also to work that was proposed
  /// earlier.
  func rights(of caller: Caller) -> Rights {
    let grant = grant(of: caller)
    var rights = Rights(
      requester: caller.requester, configured: grant.policy.access, team: grant.team, isViewer: grant.isViewer)
    guard !grant.rules.isEmpty else { return rights }
    // A rule that this version cannot read allows nothing.
    let readableRules = grant.rules.map { rule -> JSON in
      let isReadable = (try? AccessPolicy(stored: [rule])) != nil
      return isReadable ? rule : Self.ruleAllowingNothing
    }
    if let stored = try? AccessPolicy(stored: readableRules) { rights.stored = stored }
    return rights
  }

  /// Returns everything that decides the caller's permissions. For a relayed caller it comes from the other daemon.
  func grant(of caller: Caller) -> Grant {
    if let grant = caller.grant { return grant }
    // Only the workloads of a removed user get here. They must not gain from the loss of the user's rules and roles.
    if access.isRemoved(caller.account) {
      var grant = Grant(policy: policy, team: nil, rules: [Self.ruleAllowingNothing])
      grant.isViewer = true
      return grant
    }
    let user = access.users.user(named: caller.account)
    var grant = Grant(policy: policy, team: user?.team, rules: user?.access ?? [])
    grant.isViewer = isViewer(caller.roles) || isViewer(user?.roles ?? [])
    // The team's account may have become an administrator after the user joined.
    if let team = user?.team, team.isExactly(caller.user), access.accounts.isAdministrator(named: team) {
      grant.isViewer = true
    }
    return grant
  }

  /// Whether the roles include the built-in role `viewer`. A configuration that defines a role of that name keeps its
  /// own meaning.
  func isViewer(_ roles: some Collection<String>) -> Bool {
    roles.contains(Rights.viewer) && !policy.access.defines(role: Rights.viewer)
  }
}
