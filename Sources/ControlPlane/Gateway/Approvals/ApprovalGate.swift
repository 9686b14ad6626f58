import Control
import HTTPServer
import JSON
import Model
import Store

/// What waits for approval.
public enum GuardedChange: Sendable {
  case apply([Resource])
  case delete(ResourceKey)
  /// A deletion that erases the data, instead of moving it to the trash.
  case purge(ResourceKey)
  /// Commands inside of the resource, and starting, stopping or setting it by hand.
  case access(ResourceKey)
}

/// A service whose resources can be named in `metadata.approval`.
public protocol Approver: Service {
  /// `false` saves the gateway all work for this owner.
  func hasApprovers(of owner: String) -> Bool
  /// Returns if the change is allowed already. Otherwise it asks for approval, throws `approvalPending`, and carries the
  /// change out once it is approved.
  ///
  /// - Parameter caller: `nil`: the owner, without roles.
  func require(_ change: GuardedChange, from approver: Resource, by caller: Caller?) async throws
  /// The caller has declared these resources as they are, and so takes back their own changes of them that still wait.
  ///
  /// - Returns: what became of each such change.
  func supersedeChanges(of keys: Set<ResourceKey>, by caller: Caller) async throws -> [(
    key: ResourceKey, notice: String
  )]
}

/// Every write of users, and every command inside a resource, passes here.
extension Gateway {
  /// The approver that has agreed to what the current task does.
  @TaskLocal public static var approvedBy: ResourceKey?
  /// An annotation with the uid of the approver that has made a resource, and deletes it when it is deleted itself.
  public static let madeByApprover = "aether/approver-uid"

  /// Writes resources of one owner, unless that needs approval.
  @discardableResult
  public func commit(_ writes: [Write], by caller: Caller?) async throws -> [WriteOutcome] {
    guard let owner = writes.first?.key.owner else { return [] }
    var declared: [Resource] = []
    for write in writes {
      switch write {
      case .create(let resource), .update(let resource, _), .apply(let resource, _): declared.append(resource)
      case .delete(let key, _, _): try await requireApproval(toDelete: key, by: caller)
      default: break
      }
    }
    if hasApprovals(owner) || declared.contains(where: { $0.metadata.approval != nil }) {
      try await requireApproval(toApply: declared, by: caller)
    }
    do { return try await store.transaction(writes, within: storeQuota(of: owner)) } catch {
      guard case .quotaExceeded(let quota, _, let amount, let limit) = error,
        access.users.quotas(of: owner)[quota.name] != nil
      else {
        throw error
      }
      throw APIError.quotaExceeded(quota, owner: owner, amount: amount, limit: limit, isOwn: true)
    }
  }

  /// A write that changes nothing leaves no trace in the store, so approvers must be told of it.
  ///
  /// - Returns: notices for the caller.
  @discardableResult
  func supersedeChanges(after outcomes: [WriteOutcome], by caller: Caller) async throws -> [ResourceKey: String] {
    let keys = Set(outcomes.filter { $0.action == .unchanged }.compactMap { $0.resource?.key })
    var notices: [ResourceKey: [String]] = [:]
    for approver in approvers where !keys.isEmpty {
      for (key, notice) in try await approver.supersedeChanges(of: keys, by: caller) {
        notices[key, default: []].append(notice)
      }
    }
    return notices.mapValues { $0.joined(separator: "; ") }
  }

  public func requireApproval(toAccess key: ResourceKey, by caller: Caller) async throws {
    guard !caller.isRelayed, hasApprovals(key.owner), try await present(key) != nil else { return }
    var secrets = GuardedSecrets(self, owner: key.owner)
    for needed in try await secrets.guards(around: try await root(of: key), isAccess: true) {
      try await require(.access(key), needed, owner: key.owner, by: caller)
    }
  }

  public func requireApproval(toDelete key: ResourceKey, purges: Bool = false, by caller: Caller?) async throws {
    guard hasApprovals(key.owner), let resource = try await present(key) else { return }
    let erases = purges && kinds[key.kind]?.hasData(resource) == true
    // While it is being deleted, a purge still keeps its data from reaching the trash.
    guard !resource.isDeleting || erases && !resource.metadata.skipsTrash else { return }
    var secrets = GuardedSecrets(self, owner: key.owner)
    var needed = try await approval(around: try await root(of: key)).map { Guard($0) }
    if let kind = kinds[key.kind], kind.approves {
      let approval = "\(kind.singular)/\(key.name)"
      let made = try await requireUnused(approval, resource)
      if needed == nil, let secret = made.flatMap(secrets.secrets).first {
        needed = Guard(approval, reason: "\(kind.singular) \(key.name) guards secret \(secret.name)")
      }
    } else if isValue(key.kind) {
      needed = try Self.sole(try await secrets.guards(around: key))
    }
    if let needed { try await require(erases ? .purge(key) : .delete(key), needed, owner: key.owner, by: caller) }
  }

  /// Bringing back data is guarded like access to it, under its old name and its new one.
  func requireApproval(toRedeclare resource: Resource, from original: ResourceKey, by caller: Caller) async throws {
    let policy = configuration.policy.approvals
    let own = kinds[resource.kind].map { "\($0.singular)/\(resource.metadata.name)" }
    for case let approval? in Set([
      resource.metadata.approval, policy.approval(of: original), policy.approval(of: resource.key),
    ])
    where approval != own {
      try await require(.access(original), Guard(approval), owner: original.owner, by: caller)
    }
    var secrets = GuardedSecrets(self, owner: original.owner)
    for secret in hasApprovals(original.owner) ? secrets.secrets(of: resource) : [] {
      guard let needed = try await secrets.guard(of: secret) else { continue }
      try await require(.access(original), needed, owner: original.owner, by: caller)
    }
  }

  /// Erasing the data of a deleted resource cannot be undone, unlike its deletion.
  public func requireApproval(toErase deleted: Resource, by caller: Caller) async throws {
    let key = deleted.key
    guard let approval = configuration.policy.approvals.approval(of: key) ?? deleted.metadata.approval,
      try await present(kinds.approver(approval, owner: key.owner, field: "metadata.approval")) != nil
    else { return }
    try await require(.access(key), Guard(approval), owner: key.owner, by: caller)
  }

  /// The route, with the check for commands inside a resource.
  func guarded(_ route: Route) -> Route {
    guard case (.resource(let action), let kind?)? = RouteAccess.of(route, kinds.kinds),
      action == .exec || action == .control || route.traits.contains(.controlsWorkload)
    else { return route }
    var route = route
    route.handler = route.handler.wrapped { [self] request, context, next in
      let key = try self.key(kind: kind.kind, context)
      if action == .exec { try await requireFormerRights(toEnter: key, by: try context.caller()) }
      try await requireApproval(toAccess: key, by: try context.caller())
      return try await next(request, context)
    }
    return route
  }

  /// Refuses an approver that does not exist, and an impostor of one that the policy names.
  func checkApproval(of resource: Resource, _ kind: KindDefinition, previous: Resource?, by caller: Caller) async throws
  {
    let (key, policy) = (resource.key, configuration.policy.approvals)
    if kind.approves, previous == nil, !caller.isAdministrator,
      let rule = policy.rule(naming: "\(kind.singular)/\(key.name)", of: key.owner)
    {
      throw APIError(.forbidden, "\(rule) relies on \(kind.singular) \(key.name), so only an administrator creates it")
    }
    if kind.approves, resource.spec["stopped"] == true,
      resource.metadata.approval ?? policy.approval(of: key) == "\(kind.singular)/\(key.name)"
    {
      throw APIError.invalid("spec.stopped", "cannot be set: the \(kind.singular) would have to approve its own start")
    }
    guard let approval = resource.metadata.approval else { return }
    if let required = policy.approval(of: key), required != approval {
      throw APIError.invalid("metadata.approval", "contradicts policy.approvals of the daemon", accepted: required)
    }
    _ = try await approver(approval, owner: key.owner)
  }

  /// A snapshot, clone or fork has all that is inside of its source, and so is guarded like it.
  func inheritingApproval(_ resource: Resource, previous: Resource?) async throws -> Resource {
    var resource = resource
    guard previous == nil, hasApprovals(resource.metadata.owner) else { return resource }
    var secrets = GuardedSecrets(self, owner: resource.metadata.owner)
    for source in sources(of: resource, previous: nil) {
      if let inherited = try await secrets.guards(around: source).first {
        resource.metadata.approval = inherited.approval
      }
    }
    return resource
  }

  func sources(of resource: Resource, previous: Resource?) -> [ResourceKey] {
    services.flatMap { type(of: $0).accesses(of: resource, previous: previous) }.filter { $0.action == .exec }
      .map { ResourceKey(owner: resource.metadata.owner, kind: $0.kind, name: $0.name) }
  }

  /// By approval.
  func guards(toApply resources: [Resource]) async throws -> [String: Guard] {
    let declared = Set(resources.map(\.key))
    var wishes: [ResourceKey: [Resource]] = [:]
    for resource in resources {
      let previous = try await present(resource.key)
      if let previous, previous.spec.bytes(.canonical) == resource.spec.bytes(.canonical),
        previous.metadata.labels == resource.metadata.labels,
        previous.metadata.annotations == resource.metadata.annotations
      {
        continue
      }
      wishes[try await root(of: resource.key, among: declared), default: []].append(resource)
      for source in sources(of: resource, previous: previous) { wishes[source, default: []] += [] }
    }
    guard let owner = resources.first?.metadata.owner else { return [:] }
    var secrets = GuardedSecrets(self, owner: owner)
    var needed: [String: Guard] = [:]
    for (root, changed) in wishes {
      for one in try await secrets.guards(around: root, adding: changed)
      where needed[one.approval] == nil || one.reason == nil {
        needed[one.approval] = one
      }
    }
    return needed
  }

  private func requireApproval(toApply resources: [Resource], by caller: Caller?) async throws {
    let needed = try await guards(toApply: resources)
    guard let sole = try Self.sole(Array(needed.values)), let owner = resources.first?.metadata.owner else { return }
    try await require(.apply(resources), sole, owner: owner, by: caller)
  }

  /// An approver carries a change out alone, so none can have two.
  private static func sole(_ needed: [Guard]) throws -> Guard? {
    guard needed.count > 1 else { return needed.first }
    let (approvals, reasons) = (needed.map(\.approval).sorted(), needed.compactMap(\.reason).sorted())
    let remedy = reasons.isEmpty ? "; apply them separately" : ", since " + reasons.joined(separator: ", and ")
    throw APIError(.failedPrecondition, "the resources need \(approvals.joined(separator: " and "))\(remedy)")
  }

  func require(_ change: GuardedChange, _ needed: Guard, owner: String, by caller: Caller?) async throws {
    let approval = needed.approval
    let resource = try await approver(approval, owner: owner)
    guard resource.key != Self.approvedBy else { return }
    guard let service = approvers.first(where: { type(of: $0).kinds.contains { $0.definition.kind == resource.kind } })
    else { throw APIError(.unimplemented, "\(approval) cannot approve anything") }
    do {
      try await service.require(change, from: resource, by: caller)
    } catch var error as APIError where error.code == .approvalPending {
      if let reason = needed.reason { error.message = "\(reason), so \(error.message)" }
      throw error
    }
  }

  /// `false`: nothing of this owner needs approval.
  public func hasApprovals(_ owner: String) -> Bool {
    configuration.policy.approvals.concerns(owner) || approvers.contains { $0.hasApprovers(of: owner) }
  }

  private func approver(_ approval: String, owner: String) async throws -> Resource {
    guard let resource = try await present(try kinds.approver(approval, owner: owner, field: "metadata.approval"))
    else {
      throw APIError(
        .failedPrecondition, "\(approval) must approve this, and does not exist", field: "metadata.approval")
    }
    return resource
  }

  /// Somebody could otherwise replace the approver by one of their own.
  ///
  /// - Returns: what it has made, which is deleted with it.
  private func requireUnused(_ approval: String, _ approver: Resource) async throws -> [Resource] {
    let key = approver.key
    var user = configuration.policy.approvals.rule(naming: approval, of: key.owner)
    var made: [Resource] = []
    for resource in try await store.users(of: key) where resource.key != key && !resource.isDeleting {
      if resource.metadata.annotations[Self.madeByApprover] == approver.metadata.uid {
        made.append(resource)
      } else if user == nil {
        user = (kinds.maker(of: resource) ?? resource.key).label
      }
    }
    if let user { throw APIError(.failedPrecondition, "\(approval) cannot be deleted while \(user) relies on it") }
    return made
  }

  /// The outermost resource that this one is inside of.
  func root(of key: ResourceKey, among declared: Set<ResourceKey> = []) async throws -> ResourceKey {
    var root = key
    for outer in kinds.possibleContainers(of: key) {
      if try await present(outer) != nil || declared.contains(outer) { root = outer }
    }
    return root
  }

  /// A resource and all that is inside it are guarded together, since each part can reach the others. The policy
  /// decides, or else what is stored, or else what is about to be.
  func approval(around root: ResourceKey, adding declared: [Resource] = []) async throws -> String? {
    let keys = try await [root] + keys(inside: root)
    if let required = (keys + declared.map(\.key)).compactMap(configuration.policy.approvals.approval).first {
      return required
    }
    for key in keys { if let approval = try await present(key)?.metadata.approval { return approval } }
    return declared.compactMap(\.metadata.approval).first
  }
}
