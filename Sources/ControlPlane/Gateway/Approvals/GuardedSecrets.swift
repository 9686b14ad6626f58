import Model
import Store

/// An approval that a request needs.
struct Guard {
  let approval: String
  /// Unless the resource names it, or the policy does.
  let reason: String?

  init(_ approval: String, reason: String? = nil) {
    self.approval = approval
    self.reason = reason
  }
}

/// A secret that guarded work uses is guarded with it, and so is all other work that uses a guarded secret. Whoever
/// changes a secret or config controls the work that uses it, so that needs the same approval.
///
/// One value serves one request, and remembers the guards that it has found.
struct GuardedSecrets {
  private let gateway: Gateway
  private let owner: String
  private var known: [ResourceKey: Guard?] = [:]

  init(_ gateway: Gateway, owner: String) {
    self.gateway = gateway
    self.owner = owner
  }

  /// - Parameters:
  ///   - root: a resource that is inside no other.
  ///   - declared: what is about to be written to it, or inside it.
  ///   - isAccess: commands are to run in it, which cannot reach its concealed secrets.
  /// - Returns: its own guard first.
  mutating func guards(around root: ResourceKey, adding declared: [Resource] = [], isAccess: Bool = false) async throws
    -> [Guard]
  {
    var guards = try await gateway.approval(around: root, adding: declared).map { [Guard($0)] } ?? []
    if gateway.isValue(root.kind) {
      for user in try await users(of: root) {
        for other in try await self.guards(around: gateway.root(of: user))
        where guards.allSatisfy({ $0.approval != other.approval }) {
          guards.append(Guard(other.approval, reason: "the guarded \(user.label) uses \(root.label)"))
        }
      }
      return guards
    }
    // Naming an approver of one's own does not take a resource away from the one that guards it now.
    let isGuarded =
      declared.isEmpty || guards.isEmpty ? !guards.isEmpty : try await gateway.approval(around: root) != nil
    if isGuarded, declared.isEmpty { return guards }
    var used: Set<ResourceKey> = []
    var newValues = Set(declared.flatMap(values))
    for key in try await [root] + gateway.keys(inside: root) {
      if let part = try await gateway.present(key) {
        let concealed = isAccess ? gateway.services.flatMap { type(of: $0).concealedSecrets(of: part) } : []
        used.formUnion(secrets(of: part).filter { !concealed.contains($0.name) } + volumes(of: part))
        newValues.subtract(values(of: part))
      }
    }
    let added = Set(declared.flatMap(secrets)).subtracting(used)
    for secret in (isGuarded ? added : used.union(added)).sorted() {
      guard let approval = try await self.guard(of: secret)?.approval, guards.allSatisfy({ $0.approval != approval })
      else { continue }
      guards.append(Guard(approval, reason: "\(root.label) uses the guarded \(secret.label)"))
    }
    // With a second guard, neither could change it any more.
    for value in guards.isEmpty ? [] : newValues.sorted() {
      guard let approval = try await gateway.approval(around: value), guards.allSatisfy({ $0.approval != approval })
      else { continue }
      guards.append(Guard(approval, reason: "\(root.label) uses the guarded \(value.label)"))
    }
    return guards
  }

  /// For reading it.
  mutating func `guard`(of secret: ResourceKey) async throws -> Guard? {
    if let found = known[secret] { return found }
    var found = try await gateway.approval(around: secret).map { Guard($0) }
    for user in found == nil ? try await users(of: secret) : [] where found == nil {
      found = try await gateway.approval(around: gateway.root(of: user)).map {
        Guard($0, reason: "the guarded \(user.label) uses \(secret.label)")
      }
    }
    known[secret] = .some(found)
    return found
  }

  /// An approver uses secrets only through the workloads that it makes, and those are found themselves.
  private func users(of value: ResourceKey) async throws -> [ResourceKey] {
    try await gateway.store.users(of: value).filter { !$0.isDeleting && !isApprover($0) }.map(\.key)
  }

  func secrets(of resource: Resource) -> [ResourceKey] {
    values(of: resource).filter { gateway.kinds[$0.kind]?.isConfidential == true }
  }

  /// Work may have mounted one before it was guarded.
  func volumes(of resource: Resource) -> [ResourceKey] { targets(of: resource).filter { $0.kind == "Volume" } }

  func values(of resource: Resource) -> [ResourceKey] { targets(of: resource).filter { gateway.isValue($0.kind) } }

  private func targets(of resource: Resource) -> [ResourceKey] {
    guard !isApprover(resource) else { return [] }
    return gateway.kinds.references(of: resource).map(\.target).filter { ResourceName.isValid($0.name) }
  }

  private func isApprover(_ resource: Resource) -> Bool { gateway.kinds[resource.kind]?.approves == true }
}

extension Gateway {
  /// Such as a secret or a config.
  func isValue(_ kind: String) -> Bool { kinds[kind].map { $0.isOnlyStored && !$0.approves } == true }

  /// For a command that is not stored, and gets secrets as its variables.
  public func requireApproval(toSupply command: Resource, by caller: Caller) async throws {
    let owner = command.metadata.owner
    var secrets = GuardedSecrets(self, owner: owner)
    guard !caller.isRelayed, hasApprovals(owner), case let used = secrets.secrets(of: command), !used.isEmpty else {
      return
    }
    for secret in used {
      guard let needed = try await secrets.guard(of: secret) else { continue }
      try await require(.access(secret), needed, owner: owner, by: caller)
    }
  }

  /// The other secrets and configs that these resources use, and that can change without that approval.
  public func values(usedBy resources: [Resource], notGuardedBy approval: String) async throws -> [ResourceKey] {
    guard let owner = resources.first?.metadata.owner else { return [] }
    var secrets = GuardedSecrets(self, owner: owner)
    var open: [ResourceKey] = []
    for value in Set(resources.flatMap(secrets.values)).subtracting(resources.map(\.key)).sorted() {
      let guards = try await secrets.guards(around: value)
      if !guards.contains(where: { $0.approval == approval }) { open.append(value) }
    }
    return open
  }

  /// For what exists only while its client is connected, and so cannot wait for a vote.
  public func refuseGuardedSecrets(in resource: Resource) async throws {
    var secrets = GuardedSecrets(self, owner: resource.metadata.owner)
    guard hasApprovals(resource.metadata.owner) else { return }
    for used in secrets.secrets(of: resource) + secrets.volumes(of: resource) {
      guard let needed = try await secrets.guard(of: used) else { continue }
      let other = isValue(used.kind) ? "pass it as a variable, or " : ""
      throw APIError(
        .forbidden, "\(needed.approval) guards \(used.label); \(other)declare the work with aether apply")
    }
  }

  /// Refuses a resource that no approver could ever let pass alone.
  public func requireOneApprover(for resource: Resource) async throws {
    var secrets = GuardedSecrets(self, owner: resource.metadata.owner)
    guard let other = try await secrets.guards(around: resource.key, adding: [resource]).dropFirst().first else {
      return
    }
    throw APIError(
      .forbidden, "it uses a secret that \(other.approval) guards; give it a secret of its own", field: "spec")
  }
}
