import CommonSchema
import JSON
import Model
import Store

/// Validates a declared resource and brings it into the form in which it is stored. It writes nothing.
final class ResourceAdmission: Sendable {
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let services: [any Service]
  private let specAuthorizer: SpecAuthorizer
  private let approvals: ApprovalGate
  private let quotas: OwnerQuotas
  private let pathLimiter: PathLimiter

  init(
    store: ResourceStore, kinds: KindRegistry, services: [any Service], specAuthorizer: SpecAuthorizer,
    approvals: ApprovalGate, quotas: OwnerQuotas, pathLimiter: PathLimiter
  ) {
    self.store = store
    self.kinds = kinds
    self.services = services
    self.specAuthorizer = specAuthorizer
    self.approvals = approvals
    self.quotas = quotas
    self.pathLimiter = pathLimiter
  }

  /// Converts a client's document to a new resource of the caller, and refuses one that names another owner.
  ///
  /// Fields that only the daemon sets are ignored, so that a resource can be read, changed and sent back.
  func parse(_ document: JSON, by caller: Caller) throws(APIError) -> Resource {
    // The general error would quote the spec, which may be a secret.
    if let spec = V1.Manifest(document).spec, !spec.isNull, spec.objectValue == nil {
      throw .invalid("spec", "is \(spec.typeName)", accepted: "object")
    }
    if document.objectValue != nil, document["kind"] == nil {
      throw .invalid("kind", "is missing", accepted: kinds.kinds.map(\.kind).joined(separator: ", "))
    }
    let sent = try Resource(json: document)
    let owner = caller.owner(of: kinds[sent.kind])
    guard sent.metadata.owner.isEmpty || sent.metadata.owner.isExactly(owner) else {
      throw .invalid("metadata.owner", "is \"\(sent.metadata.owner.prefix(80))\"", accepted: "\(owner), or no owner")
    }
    let kind = try kinds.require(sent.kind)
    if kind.fixedOwner != nil { try caller.requireAdministrator() }
    let metadata = Metadata(
      name: sent.metadata.name, owner: owner, labels: sent.metadata.labels, annotations: sent.metadata.annotations,
      finalizers: kind.finalizers)
    return Resource(kind: sent.kind, metadata: metadata, spec: try kind.resolvingAliases(in: sent.spec))
  }

  /// Runs all checks of a declared resource, and returns what is to be stored.
  ///
  /// - Parameters:
  ///   - previous: the stored resource with the same key.
  ///   - batch: all resources of the same request, if it has several.
  func admit(
    _ declared: Resource, _ kind: KindDefinition, previous: Resource?, among batch: [ResourceKey: Resource] = [:],
    by caller: Caller
  ) async throws -> Resource {
    var resource = keepingDaemonFields(declared, previous: previous)
    try kind.check(resource, previous: previous)
    try quotas.requireDeclaredLimits(resource, kind)
    if previous == nil, kind.hasData(resource) { try await quotas.requireDiskRoom(for: resource.metadata.owner) }
    try await approvals.validateApprover(of: resource, kind, previous: previous, by: caller)
    let parent = try await requireParent(of: resource, kind, among: batch)
    if let parent, parent.kind != kind.parentKind, let rule = kind.otherParents {
      resource = try rule.bind(resource, parent)
    } else if let parent {
      try kind.validateInParent?(resource.spec, parent.spec)
    }
    try await validatePeers(of: resource, kind, among: batch)
    try specAuthorizer.authorize(resource, kind, previous: previous, by: caller)
    if let parent, previous?.spec != resource.spec {
      try await specAuthorizer.requireFormerRights(toEnter: parent.key, by: caller)
    }
    try await services.defining(resource.kind)?.validate(resource, previous: previous, among: batch)
    let withApproval = try await approvals.inheritingApproval(resource, previous: previous)
    var admitted = try await admitByService(withApproval, previous: previous)
    // What the service has added to the spec needs the same permissions as what the caller has declared.
    if admitted.spec != resource.spec { try specAuthorizer.authorize(admitted, kind, previous: previous, by: caller) }
    admitted.metadata.pathLimit = pathLimiter.limit(of: admitted, kind, previous: previous, by: caller)
    return admitted
  }

  /// Lets the service of a resource's kind check its own limits and rewrite the resource.
  func admitByService(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    guard let service = services.defining(resource.kind) else { return resource }
    if previous == nil { try await service.requireRoom(for: [resource]) }
    return try await service.admit(resource, previous: previous)
  }

  /// Returns the resource with the stored values of the metadata that only the daemon sets.
  private func keepingDaemonFields(_ declared: Resource, previous: Resource?) -> Resource {
    var resource = ResourceSet.keepingMembership(declared, previous: previous)
    resource.metadata.node = previous?.metadata.node
    resource.metadata.annotations[Metadata.madeBy] = previous?.metadata.annotations[Metadata.madeBy]
    // Clients must not set these two fields: they would place a replica on a cordoned node.
    resource.metadata.onlyNode = previous?.metadata.onlyNode
    resource.metadata.homeNode = previous?.metadata.homeNode
    resource.metadata.imageUpdates = previous?.metadata.imageUpdates ?? 0
    return resource
  }

  /// Returns the parent of a resource, or `nil` if its kind has none. It throws if the parent is missing or being deleted.
  private func requireParent(of resource: Resource, _ kind: KindDefinition, among batch: [ResourceKey: Resource])
    async throws -> Resource?
  {
    guard kind.parentKind != nil, let key = kind.container(of: resource.key) else { return nil }
    for candidate in [key] + (kind.otherParents?.candidates(resource.key) ?? []) {
      guard let parent = try await find(candidate, preferring: batch) else { continue }
      if parent.isDeleting { throw StoreError.deleting(candidate) }
      return parent
    }
    let others = kind.otherParents.map { ", nor does \($0.summary) of that name" } ?? ""
    throw APIError(
      .failedPrecondition,
      "\(key.kind) \"\(key.name)\" does not exist\(others); declare it first or in the same request",
      field: "metadata.name")
  }

  /// Validates the rules between resources of one kind, over all that this one refers to directly or indirectly.
  private func validatePeers(of resource: Resource, _ kind: KindDefinition, among batch: [ResourceKey: Resource])
    async throws
  {
    guard let rule = kind.peers else { return }
    var pendingNames = rule.references(resource)
    guard !pendingNames.isEmpty else { return }
    var peers: [ResourceKey: Resource] = [:]
    while let name = pendingNames.popLast() {
      let key = ResourceKey(owner: resource.metadata.owner, kind: kind.kind, name: name)
      guard key != resource.key, peers[key] == nil else { continue }
      guard let peer = try await find(key, preferring: batch), !peer.isDeleting else { continue }
      peers[key] = peer
      pendingNames += rule.references(peer)
    }
    try rule.check(resource, peers.values.sorted { $0.key < $1.key })
  }

  private func find(_ key: ResourceKey, preferring batch: [ResourceKey: Resource]) async throws -> Resource? {
    if let declared = batch[key] { return declared }
    return try await store.find(key)
  }
}
