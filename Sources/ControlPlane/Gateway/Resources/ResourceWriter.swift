import Model
import Store

/// Writes resources to the store, behind the approval gate and within their owner's quota.
final class ResourceWriter: Sendable {
  /// How often ``change(_:by:_:)`` starts again after a conflict.
  private static let retriesMax = 10

  private let store: ResourceStore
  private let kinds: KindRegistry
  private let authorizer: Authorizer
  private let admission: ResourceAdmission
  private let approvals: ApprovalGate
  private let quotas: OwnerQuotas

  init(
    store: ResourceStore, kinds: KindRegistry, authorizer: Authorizer, admission: ResourceAdmission,
    approvals: ApprovalGate, quotas: OwnerQuotas
  ) {
    self.store = store
    self.kinds = kinds
    self.authorizer = authorizer
    self.admission = admission
    self.approvals = approvals
    self.quotas = quotas
  }

  /// Writes already validated resources of one owner in one transaction, unless that needs approval.
  func commit(_ writes: [Write], by caller: Caller?) async throws -> [WriteOutcome] {
    guard let owner = writes.first?.key.owner else { return [] }
    try await approvals.requireApproval(toCommit: writes, of: owner, by: caller)
    do {
      return try await store.transaction(writes, within: quotas.storeQuota(of: owner))
    } catch {
      // The store's message refers to the configuration, which is the wrong place for an overridden quota.
      guard case .quotaExceeded(let quota, _, let amount, let limit) = error, quotas.isOverridden(quota, for: owner)
      else { throw error }
      throw APIError.quotaExceeded(quota, owner: owner, amount: amount, limit: limit, isOwn: true)
    }
  }

  /// Authorizes, validates and creates a resource.
  func create(_ resource: Resource, by caller: Caller) async throws -> Resource {
    let kind = try kinds.require(resource.kind)
    try authorizer.authorize(.apply, kind: kind.kind, name: resource.metadata.name, by: caller)
    if try await store.find(resource.key) != nil { throw StoreError.alreadyExists(resource.key) }
    var resource = resource
    resource.metadata.finalizers = kind.finalizers
    let admitted = try await admission.admit(resource, kind, previous: nil, by: caller)
    let outcomes = try await commit([.create(admitted)], by: caller)
    return outcomes[0].resource ?? admitted
  }

  /// Authorizes, validates and writes a resource in place of `previous`, which must not have been written since.
  func replace(_ previous: Resource, with resource: Resource, by caller: Caller) async throws -> Resource {
    try authorizer.authorize(.apply, kind: resource.kind, name: resource.metadata.name, by: caller)
    let kind = try kinds.require(resource.kind)
    let admitted = try await admission.admit(resource, kind, previous: previous, by: caller)
    let outcomes = try await commit([.update(admitted, expected: previous.metadata.revision)], by: caller)
    return outcomes[0].resource ?? admitted
  }

  /// Reads, edits and replaces a resource, and starts again if it was written in between.
  func change(_ key: ResourceKey, by caller: Caller, _ edit: (inout Resource) -> Void) async throws -> Resource {
    var retries = 0
    while true {
      let previous = try await store.get(key)
      var resource = previous
      edit(&resource)
      do {
        return try await replace(previous, with: resource, by: caller)
      } catch StoreError.conflict where retries < Self.retriesMax {
        retries += 1
      }
    }
  }

  /// Writes a resource without authorizing it, because that was done before or a service has made the resource.
  ///
  /// - Parameter isControl: whether the write starts or stops the workload. It then bypasses the approval gate, which
  ///   the request has already passed.
  func declare(_ resource: Resource, expected: Int64?, isControl: Bool) async throws -> Resource {
    let kind = try kinds.require(resource.kind)
    try kind.check(resource, previous: nil)
    let previous = try await store.find(resource.key)
    let admitted = try await admission.admitByService(resource, previous: previous)
    let writes = [Write.apply(admitted, expected: expected)]
    let outcomes: [WriteOutcome]
    if isControl {
      outcomes = try await store.transaction(writes, within: quotas.storeQuota(of: admitted.metadata.owner))
    } else {
      outcomes = try await commit(writes, by: nil)
    }
    return outcomes.first?.resource ?? admitted
  }
}
