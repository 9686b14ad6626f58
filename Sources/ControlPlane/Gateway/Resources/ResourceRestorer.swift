import Control
import JSON
import Model
import Store

/// Declares a resource again whose data a node still has under its uid, with the checks of a creation.
final class ResourceRestorer: Sendable {
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let authorizer: Authorizer
  private let specAuthorizer: SpecAuthorizer
  private let approvals: ApprovalGate
  private let quotas: OwnerQuotas
  private let pathLimiter: PathLimiter
  private let writer: ResourceWriter

  init(
    store: ResourceStore, kinds: KindRegistry, authorizer: Authorizer, specAuthorizer: SpecAuthorizer,
    approvals: ApprovalGate, quotas: OwnerQuotas, pathLimiter: PathLimiter, writer: ResourceWriter
  ) {
    self.store = store
    self.kinds = kinds
    self.authorizer = authorizer
    self.specAuthorizer = specAuthorizer
    self.approvals = approvals
    self.quotas = quotas
    self.pathLimiter = pathLimiter
    self.writer = writer
  }

  /// Stores the original resource under a name, which may be a new one.
  ///
  /// A resource of a kind with ``KindDefinition/trashKeepsDefinition`` keeps its status, which says where its data is.
  ///
  /// - Parameter node: the node that has the data, or `nil` outside a cluster.
  func redeclare(_ original: Resource, as name: String, on node: String?, by caller: Caller) async throws -> Resource {
    let kind = try kinds.require(original.kind)
    var resource = original
    resource.metadata.name = name
    resource.metadata.deletedAt = nil
    resource.metadata.finalizers = kind.finalizers
    if !kind.trashKeepsDefinition {
      resource.metadata.node = node
      resource.status = .object([DataLocation.statusField: DataLocation(placing: resource.metadata).json])
    }

    try authorizer.authorize(.apply, kind: kind.kind, name: name, by: caller)
    if resource.key != original.key {
      // Other rules decide who reads the data under its new name, so the caller must be allowed to read it now.
      try authorizer.authorize(.exec, kind: kind.kind, name: original.metadata.name, by: caller)
    }
    try kind.check(resource, previous: nil)
    guard kind.hasData(resource) || kind.trashKeepsDefinition else {
      throw APIError(.failedPrecondition, "\(kind.singular) \(name) has no data")
    }
    try quotas.requireDeclaredLimits(resource, kind)
    try specAuthorizer.authorize(resource, kind, previous: nil, by: caller)
    resource.metadata.pathLimit = pathLimiter.limit(
      of: resource, kind, previous: caller.isAdministrator ? original : nil, by: caller)
    if kind.approves {
      // An approver may name itself as its approver, and it does not exist yet.
      var withoutApproval = resource
      withoutApproval.metadata.approval = nil
      try await approvals.validateApprover(of: withoutApproval, kind, previous: nil, by: caller)
    }
    try await approvals.requireApproval(toRedeclare: resource, from: original.key, by: caller)
    try await requireUnusedUIDAndName(of: resource, kind, originalName: original.metadata.name)

    let outcomes = try await writer.commit([.require(resource.key, revision: 0), .mirror(resource)], by: caller)
    return outcomes.last?.resource ?? resource
  }

  private func requireUnusedUIDAndName(of resource: Resource, _ kind: KindDefinition, originalName: String) async throws
  {
    let stored = try await store.all(kind: kind.kind)
    if let duplicate = stored.first(where: { $0.metadata.uid == resource.metadata.uid }) {
      let state = duplicate.isDeleting ? "is still being deleted" : "is already restored"
      throw APIError(.conflict, "\(kind.singular) \(originalName) \(state)")
    }
    guard try await store.find(resource.key) == nil else {
      throw APIError(
        .alreadyExists, "another \(kind.singular) is called \(resource.metadata.name); delete it, or use --as NAME")
    }
  }
}
