import JSON
import Model
import Store

/// Holds back what needs approval. Every write of a user, and every command inside a resource, passes through it.
///
/// The methods named `requireApproval` return if no approval is needed or it has been given. Otherwise the ``Approver``
/// is asked, and they throw `approvalPending`.
final class ApprovalGate: Sendable {
  /// The annotation with the uid of the approver that has made a resource, and that deletes it along with itself.
  static let madeByApprover = "aether/approver-uid"

  private let store: ResourceStore
  private let kinds: KindRegistry
  private let policy: ApprovalPolicy
  private let services: [any Service]
  private let approvers: [any Approver]
  private let lookup: ApprovalLookup

  init(store: ResourceStore, kinds: KindRegistry, policy: ApprovalPolicy, services: [any Service]) {
    self.store = store
    self.kinds = kinds
    self.policy = policy
    self.services = services
    approvers = services.compactMap { $0 as? any Approver }
    lookup = ApprovalLookup(store: store, kinds: kinds, policy: policy)
  }

  // MARK: Requiring approval

  /// Requires approval for the writes of one transaction, which all belong to `owner`.
  func requireApproval(toCommit writes: [Write], of owner: String, by caller: Caller?) async throws {
    var declared: [Resource] = []
    for write in writes {
      switch write {
      case .create(let resource), .update(let resource, _), .apply(let resource, _): declared.append(resource)
      case .delete(let key, _, _): try await requireApproval(toDelete: key, purges: false, by: caller)
      default: break
      }
    }
    guard hasApprovals(owner) || declared.contains(where: { $0.metadata.approval != nil }) else { return }
    let required = try await approvals(toApply: declared)
    guard let sole = try Self.soleApproval(Array(required.values)), let first = declared.first else { return }
    try await ask(sole, for: .apply(declared), owner: first.metadata.owner, by: caller)
  }

  /// Requires approval to run commands in a resource or to control it.
  func requireApproval(toAccess key: ResourceKey, by caller: Caller) async throws {
    guard !caller.isRelayed, hasApprovals(key.owner), try await store.find(key) != nil else { return }
    var guarded = makeGuardedSecrets()
    for required in try await guarded.approvals(around: lookup.root(of: key), isAccess: true) {
      try await ask(required, for: .access(key), owner: key.owner, by: caller)
    }
  }

  /// Requires approval to delete a resource. It also refuses to delete an approver that is still in use.
  func requireApproval(toDelete key: ResourceKey, purges: Bool, by caller: Caller?) async throws {
    guard hasApprovals(key.owner), let resource = try await store.find(key) else { return }
    let erasesData = purges && kinds[key.kind]?.hasData(resource) == true
    // Purging a resource that is already being deleted still keeps its data from reaching the trash.
    let bypassesTrash = erasesData && !resource.metadata.skipsTrash
    guard !resource.isDeleting || bypassesTrash else { return }
    var guarded = makeGuardedSecrets()
    var required = try await lookup.approval(around: lookup.root(of: key)).map { RequiredApproval($0) }
    if let kind = kinds[key.kind], kind.approves {
      let approval = "\(kind.singular)/\(key.name)"
      let made = try await requireUnused(resource, named: approval)
      if required == nil, let secret = made.flatMap(guarded.secrets).first {
        required = RequiredApproval(approval, reason: "\(kind.singular) \(key.name) guards secret \(secret.name)")
      }
    } else if kinds.isValue(key.kind) {
      required = try Self.soleApproval(try await guarded.approvals(around: key))
    }
    guard let required else { return }
    try await ask(required, for: erasesData ? .purge(key) : .delete(key), owner: key.owner, by: caller)
  }

  /// Requires approval to restore data. That is guarded like access to the data, under its old name and its new one.
  func requireApproval(toRedeclare resource: Resource, from original: ResourceKey, by caller: Caller) async throws {
    let ownName = kinds[resource.kind].map { "\($0.singular)/\(resource.metadata.name)" }
    let named = Set([resource.metadata.approval, policy.approval(of: original), policy.approval(of: resource.key)])
    for case let approval? in named where approval != ownName {
      try await ask(RequiredApproval(approval), for: .access(original), owner: original.owner, by: caller)
    }
    guard hasApprovals(original.owner) else { return }
    var guarded = makeGuardedSecrets()
    for secret in guarded.secrets(of: resource) {
      guard let required = try await guarded.approval(toRead: secret) else { continue }
      try await ask(required, for: .access(original), owner: original.owner, by: caller)
    }
  }

  /// Requires approval to erase the data of a deleted resource, unless its approver no longer exists.
  func requireApproval(toErase deleted: Resource, by caller: Caller) async throws {
    let key = deleted.key
    guard let approval = policy.approval(of: key) ?? deleted.metadata.approval,
      try await findApprover(approval, owner: key.owner) != nil
    else { return }
    try await ask(RequiredApproval(approval), for: .access(key), owner: key.owner, by: caller)
  }

  /// Requires approval to pass guarded secrets as variables to a command that is not stored.
  func requireApproval(toSupply command: Resource, by caller: Caller) async throws {
    let owner = command.metadata.owner
    guard !caller.isRelayed, hasApprovals(owner) else { return }
    var guarded = makeGuardedSecrets()
    for secret in guarded.secrets(of: command) {
      guard let required = try await guarded.approval(toRead: secret) else { continue }
      try await ask(required, for: .access(secret), owner: owner, by: caller)
    }
  }

  /// Withdraws the caller's pending changes of resources that the caller has just declared as they already are.
  ///
  /// A write that changes nothing leaves no trace in the store, so approvers must be told of it.
  /// - Returns: a notice for the caller about each resource whose change was withdrawn.
  @discardableResult
  func supersedeChanges(after outcomes: [WriteOutcome], by caller: Caller) async throws -> [ResourceKey: String] {
    let unchanged = Set(outcomes.filter { $0.action == .unchanged }.compactMap { $0.resource?.key })
    guard !unchanged.isEmpty else { return [:] }
    var notices: [ResourceKey: [String]] = [:]
    for approver in approvers {
      for (key, notice) in try await approver.supersedeChanges(of: unchanged, by: caller) {
        notices[key, default: []].append(notice)
      }
    }
    return notices.mapValues { $0.joined(separator: "; ") }
  }

  // MARK: Refusing what cannot be approved

  /// Refuses a resource whose approver does not exist or contradicts the policy, an impostor of an approver that the
  /// policy names, and an approver that could never be started again.
  func validateApprover(of resource: Resource, _ kind: KindDefinition, previous: Resource?, by caller: Caller)
    async throws
  {
    let key = resource.key
    if kind.approves {
      let ownName = "\(kind.singular)/\(key.name)"
      if previous == nil, !caller.isAdministrator, let rule = policy.rule(naming: ownName, of: key.owner) {
        throw APIError(
          .forbidden, "\(rule) relies on \(kind.singular) \(key.name), so only an administrator creates it")
      }
      if resource.isDeclaredStopped, (resource.metadata.approval ?? policy.approval(of: key)) == ownName {
        throw APIError.invalid(
          "spec.stopped", "cannot be set: the \(kind.singular) would have to approve its own start")
      }
    }
    guard let approval = resource.metadata.approval else { return }
    if let required = policy.approval(of: key), required != approval {
      throw APIError.invalid("metadata.approval", "contradicts policy.approvals of the daemon", accepted: required)
    }
    _ = try await requireApprover(approval, owner: key.owner)
  }

  /// Refuses a resource that uses a guarded secret or volume.
  func refuseGuardedSecrets(in resource: Resource) async throws {
    guard hasApprovals(resource.metadata.owner) else { return }
    var guarded = makeGuardedSecrets()
    for used in guarded.secrets(of: resource) + guarded.volumes(of: resource) {
      guard let required = try await guarded.approval(toRead: used) else { continue }
      let alternative = kinds.isValue(used.kind) ? "pass it as a variable, or " : ""
      throw APIError(
        .forbidden, "\(required.approval) guards \(used.label); \(alternative)declare the work with aether apply")
    }
  }

  /// Refuses a resource that would need more than one approver.
  func requireOneApprover(for resource: Resource) async throws {
    var guarded = makeGuardedSecrets()
    let required = try await guarded.approvals(around: resource.key, adding: [resource])
    guard let second = required.dropFirst().first else { return }
    throw APIError(
      .forbidden, "it uses a secret that \(second.approval) guards; give it a secret of its own", field: "spec")
  }

  // MARK: Finding out what is guarded

  /// Whether anything of this owner can need approval.
  func hasApprovals(_ owner: String) -> Bool {
    policy.concerns(owner) || approvers.contains { $0.hasApprovers(of: owner) }
  }

  /// Returns the approvals that writing these resources needs, keyed by approver.
  func approvals(toApply resources: [Resource]) async throws -> [String: RequiredApproval] {
    let declaredKeys = Set(resources.map(\.key))
    var changesByRoot: [ResourceKey: [Resource]] = [:]
    for resource in resources {
      let previous = try await store.find(resource.key)
      if let previous, Self.declaresNothingNew(resource, previous: previous) { continue }
      let root = try await lookup.root(of: resource.key, among: declaredKeys)
      changesByRoot[root, default: []].append(resource)
      // A source is not changed, but copying it needs its approval too.
      for source in sources(of: resource, previous: previous) where changesByRoot[source] == nil {
        changesByRoot[source] = []
      }
    }
    var guarded = makeGuardedSecrets()
    var byApprover: [String: RequiredApproval] = [:]
    for (root, changed) in changesByRoot {
      for required in try await guarded.approvals(around: root, adding: changed) {
        // An approver that is named directly needs no reason, even if a secret leads to it as well.
        if byApprover[required.approval] == nil || required.reason == nil { byApprover[required.approval] = required }
      }
    }
    return byApprover
  }

  /// Returns the approvers that must agree to a command in a resource.
  func approvers(toAccess key: ResourceKey) async throws -> [String] {
    guard hasApprovals(key.owner) else { return [] }
    var guarded = makeGuardedSecrets()
    return try await guarded.approvals(around: lookup.root(of: key), isAccess: true).map(\.approval)
  }

  /// Returns the first approval that changing a secret or config needs.
  func approval(toChangeValue key: ResourceKey) async throws -> RequiredApproval? {
    var guarded = makeGuardedSecrets()
    return try await guarded.approvals(around: key).first
  }

  /// Returns the other secrets and configs that these resources use, and that can change without that approval.
  func values(usedBy resources: [Resource], notGuardedBy approval: String) async throws -> [ResourceKey] {
    var guarded = makeGuardedSecrets()
    let used = Set(resources.flatMap(guarded.values)).subtracting(resources.map(\.key))
    var unguarded: [ResourceKey] = []
    for value in used.sorted() {
      let required = try await guarded.approvals(around: value)
      if !required.contains(where: { $0.approval == approval }) { unguarded.append(value) }
    }
    return unguarded
  }

  /// Gives a new snapshot, clone or fork the approver of its source, since it has everything that is inside the source.
  func inheritingApproval(_ resource: Resource, previous: Resource?) async throws -> Resource {
    guard previous == nil, hasApprovals(resource.metadata.owner) else { return resource }
    var resource = resource
    var guarded = makeGuardedSecrets()
    for source in sources(of: resource, previous: nil) {
      if let inherited = try await guarded.approvals(around: source).first {
        resource.metadata.approval = inherited.approval
      }
    }
    return resource
  }

  // MARK: Shared steps

  private func makeGuardedSecrets() -> GuardedSecrets {
    GuardedSecrets(lookup: lookup, store: store, kinds: kinds, services: services)
  }

  /// Returns the resources whose contents this one gets, such as the source of a clone.
  private func sources(of resource: Resource, previous: Resource?) -> [ResourceKey] {
    services.accesses(of: resource, previous: previous)
      .filter { $0.action == .exec }
      .map { ResourceKey(owner: resource.metadata.owner, kind: $0.kind, name: $0.name) }
  }

  private static func declaresNothingNew(_ resource: Resource, previous: Resource) -> Bool {
    previous.spec.bytes(.canonical) == resource.spec.bytes(.canonical)
      && previous.metadata.labels == resource.metadata.labels
      && previous.metadata.annotations == resource.metadata.annotations
  }

  /// Returns the only approval of a change, and refuses a change with several: an approver carries a change out alone.
  private static func soleApproval(_ required: [RequiredApproval]) throws -> RequiredApproval? {
    guard required.count > 1 else { return required.first }
    let approvals = required.map(\.approval).sorted()
    let reasons = required.compactMap(\.reason).sorted()
    let remedy = reasons.isEmpty ? "; apply them separately" : ", since " + reasons.joined(separator: ", and ")
    throw APIError(.failedPrecondition, "the resources need \(approvals.joined(separator: " and "))\(remedy)")
  }

  /// Asks an approver for a change, unless the current task is carrying out what that approver has agreed to.
  private func ask(_ required: RequiredApproval, for change: GuardedChange, owner: String, by caller: Caller?)
    async throws
  {
    let approver = try await requireApprover(required.approval, owner: owner)
    guard approver.key != Gateway.approvedBy else { return }
    guard let service = approvers.first(where: { $0.defines(approver.kind) }) else {
      throw APIError(.unimplemented, "\(required.approval) cannot approve anything")
    }
    do {
      try await service.require(change, from: approver, by: caller)
    } catch var error as APIError where error.code == .approvalPending {
      if let reason = required.reason { error.message = "\(reason), so \(error.message)" }
      throw error
    }
  }

  private func findApprover(_ approval: String, owner: String) async throws -> Resource? {
    let key = try kinds.approver(approval, owner: owner, field: "metadata.approval")
    return try await store.find(key)
  }

  private func requireApprover(_ approval: String, owner: String) async throws -> Resource {
    guard let approver = try await findApprover(approval, owner: owner) else {
      throw APIError(
        .failedPrecondition, "\(approval) must approve this, and does not exist", field: "metadata.approval")
    }
    return approver
  }

  /// Refuses to delete an approver that a rule or a resource relies on. Somebody could otherwise replace it with one of
  /// their own.
  ///
  /// - Returns: the resources that the approver has made, which are deleted with it.
  private func requireUnused(_ approver: Resource, named approval: String) async throws -> [Resource] {
    let key = approver.key
    var user = policy.rule(naming: approval, of: key.owner)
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
}
