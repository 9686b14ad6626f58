import Model
import Store

/// An approval that a request needs.
struct RequiredApproval {
  /// The approver, such as `swarm/ops`.
  let approval: String
  /// Why the approval is needed. It is `nil` if the resource itself or the policy names the approver.
  let reason: String?

  init(_ approval: String, reason: String? = nil) {
    self.approval = approval
    self.reason = reason
  }
}

/// Finds the approver that the policy or a resource's metadata names. ``GuardedSecrets`` adds those that follow from
/// what a resource uses.
struct ApprovalLookup: Sendable {
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let policy: ApprovalPolicy

  init(store: ResourceStore, kinds: KindRegistry, policy: ApprovalPolicy) {
    self.store = store
    self.kinds = kinds
    self.policy = policy
  }

  /// Returns the outermost resource that this one is inside of, or the key itself if there is none.
  ///
  /// - Parameter declared: resources that count as existing, because they are about to be written.
  func root(of key: ResourceKey, among declared: Set<ResourceKey> = []) async throws -> ResourceKey {
    var root = key
    for outer in kinds.possibleContainers(of: key) {
      if try await store.find(outer) != nil || declared.contains(outer) { root = outer }
    }
    return root
  }

  /// Returns the approver of a resource and of everything inside it.
  ///
  /// They are guarded together, since each part can reach the others. The policy takes precedence over the stored
  /// resources, and those over the ones that are about to be written.
  func approval(around root: ResourceKey, adding declared: [Resource] = []) async throws -> String? {
    let keys = try await [root] + store.keys(inside: root, among: kinds)
    if let required = (keys + declared.map(\.key)).compactMap(policy.approval).first { return required }
    for key in keys {
      if let approval = try await store.find(key)?.metadata.approval { return approval }
    }
    return declared.compactMap(\.metadata.approval).first
  }
}
