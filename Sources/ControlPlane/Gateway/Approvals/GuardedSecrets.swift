import Model
import Store

/// Finds the approvals that a request needs because of the secrets, configs and volumes that workloads use.
///
/// A secret that a guarded workload uses is guarded with it, and so is every other workload that uses a guarded secret.
/// Whoever changes a secret or config controls the workloads that use it, so that change needs the same approval.
/// Secrets and configs are together called values here.
///
/// An instance serves one request, and caches the approvals of the secrets that it has looked up.
struct GuardedSecrets {
  private let lookup: ApprovalLookup
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let services: [any Service]
  private var approvalsToRead: [ResourceKey: RequiredApproval?] = [:]

  init(lookup: ApprovalLookup, store: ResourceStore, kinds: KindRegistry, services: [any Service]) {
    self.lookup = lookup
    self.store = store
    self.kinds = kinds
    self.services = services
  }

  /// Returns the approvals that are needed to change or enter a resource, starting with its own.
  ///
  /// - Parameters:
  ///   - root: a resource that is not inside another one.
  ///   - declared: the resources that are about to be written to it or inside it.
  ///   - isAccess: whether commands are to run in it. Commands cannot reach its concealed secrets.
  mutating func approvals(around root: ResourceKey, adding declared: [Resource] = [], isAccess: Bool = false)
    async throws -> [RequiredApproval]
  {
    var required: [RequiredApproval] = []
    if let own = try await lookup.approval(around: root, adding: declared) { required.append(RequiredApproval(own)) }
    if kinds.isValue(root.kind) {
      for user in try await users(of: root) {
        for other in try await approvals(around: lookup.root(of: user)) {
          required.addIfNew(other.approval, reason: "the guarded \(user.label) uses \(root.label)")
        }
      }
      return required
    }

    var isAlreadyGuarded = !required.isEmpty
    if isAlreadyGuarded {
      guard !declared.isEmpty else { return required }
      // Naming an approver of one's own does not take a resource away from the one that guards it now.
      isAlreadyGuarded = try await lookup.approval(around: root) != nil
    }

    var alreadyUsed: Set<ResourceKey> = []
    var newValues = Set(declared.flatMap(values))
    for key in try await [root] + store.keys(inside: root, among: kinds) {
      guard let part = try await store.find(key) else { continue }
      let concealed = isAccess ? services.flatMap { type(of: $0).concealedSecrets(of: part) } : []
      alreadyUsed.formUnion(secrets(of: part).filter { !concealed.contains($0.name) })
      alreadyUsed.formUnion(volumes(of: part))
      newValues.subtract(values(of: part))
    }
    let newSecrets = Set(declared.flatMap(secrets)).subtracting(alreadyUsed)
    let keysToCheck = isAlreadyGuarded ? newSecrets : alreadyUsed.union(newSecrets)
    for key in keysToCheck.sorted() {
      guard let other = try await approval(toRead: key) else { continue }
      required.addIfNew(other.approval, reason: "\(root.label) uses the guarded \(key.label)")
    }

    guard !required.isEmpty else { return required }
    // A value with an approver of its own would get a second one, and then neither could change it.
    for value in newValues.sorted() {
      guard let approval = try await lookup.approval(around: value) else { continue }
      required.addIfNew(approval, reason: "\(root.label) uses the guarded \(value.label)")
    }
    return required
  }

  /// Returns the approval that is needed to read a secret or volume: its own, or else that of its first guarded user.
  mutating func approval(toRead key: ResourceKey) async throws -> RequiredApproval? {
    if let cached = approvalsToRead[key] { return cached }
    let required = try await findApproval(toRead: key)
    approvalsToRead[key] = .some(required)
    return required
  }

  /// Returns the secrets that a resource uses.
  func secrets(of resource: Resource) -> [ResourceKey] {
    values(of: resource).filter { kinds[$0.kind]?.isConfidential == true }
  }

  /// Returns the volumes that a resource uses. A workload may have mounted a volume before that was guarded.
  func volumes(of resource: Resource) -> [ResourceKey] { targets(of: resource).filter { $0.kind == "Volume" } }

  /// Returns the secrets and configs that a resource uses.
  func values(of resource: Resource) -> [ResourceKey] { targets(of: resource).filter { kinds.isValue($0.kind) } }

  private func findApproval(toRead key: ResourceKey) async throws -> RequiredApproval? {
    if let own = try await lookup.approval(around: key) { return RequiredApproval(own) }
    for user in try await users(of: key) {
      guard let approval = try await lookup.approval(around: lookup.root(of: user)) else { continue }
      return RequiredApproval(approval, reason: "the guarded \(user.label) uses \(key.label)")
    }
    return nil
  }

  /// Returns the users of a resource, except approvers. An approver uses secrets only through the workloads that it
  /// makes, and those are users themselves.
  private func users(of key: ResourceKey) async throws -> [ResourceKey] {
    try await store.users(of: key).filter { !$0.isDeleting && !isApprover($0) }.map(\.key)
  }

  /// Returns the keys of the resources that a resource refers to. An approver counts as referring to none.
  private func targets(of resource: Resource) -> [ResourceKey] {
    guard !isApprover(resource) else { return [] }
    return kinds.references(of: resource).map(\.target).filter { ResourceName.isValid($0.name) }
  }

  private func isApprover(_ resource: Resource) -> Bool { kinds[resource.kind]?.approves == true }
}

extension [RequiredApproval] {
  /// Appends an approval unless the list already has it.
  fileprivate mutating func addIfNew(_ approval: String, reason: @autoclosure () -> String) {
    guard !contains(where: { $0.approval == approval }) else { return }
    append(RequiredApproval(approval, reason: reason()))
  }
}
