import Control
import JSON
import Model
import Store

extension Gateway {
  private static let conflictsMax = 10

  /// Changes a stored resource, with the checks of `PUT`. A change of its status in between is no conflict.
  public func change(_ key: ResourceKey, by caller: Caller, _ edit: (inout Resource) -> Void) async throws -> Resource {
    var conflicts = 0
    while true {
      let previous = try await find(key)
      var resource = previous
      edit(&resource)
      do {
        return try await replace(previous, with: resource, by: caller)
      } catch StoreError.conflict where conflicts < Gateway.conflictsMax {
        conflicts += 1
      }
    }
  }

  /// Declares a resource whose data a node already has under its uid, with the checks of a creation.
  ///
  /// - Parameter node: `nil` on a single machine.
  public func redeclare(_ earlier: Resource, as name: String, on node: String?, by caller: Caller) async throws
    -> Resource
  {
    let kind = try kinds.require(earlier.kind)
    var resource = earlier
    resource.metadata.name = name
    resource.metadata.deletedAt = nil
    resource.metadata.finalizers = kind.finalizers
    resource.metadata.node = node
    resource.status = .object([DataLocation.statusField: DataLocation(placing: resource.metadata).json])
    try authorize(.apply, kind: kind.kind, name: name, by: caller)
    // Under another name, other rules would decide who reads it.
    if resource.key != earlier.key { try authorize(.exec, kind: kind.kind, name: earlier.metadata.name, by: caller) }
    try kind.check(resource, previous: nil)
    guard kind.hasData(resource) else { throw APIError(.failedPrecondition, "\(kind.singular) \(name) has no data") }
    try requireDeclaredLimits(resource, kind)
    try authorize(resource, kind, previous: nil, by: caller)
    resource.metadata.pathLimit = pathLimit(
      of: resource, kind, previous: caller.isAdministrator ? earlier : nil, by: caller)
    if kind.approves { try await checkApproval(of: withoutApproval(resource), kind, previous: nil, by: caller) }
    try await requireApproval(toRedeclare: resource, from: earlier.key, by: caller)
    if let twin = try await store.all(kind: kind.kind).first(where: { $0.metadata.uid == resource.metadata.uid }) {
      let state = twin.isDeleting ? "is still being deleted" : "is already restored"
      throw APIError(.conflict, "\(kind.singular) \(earlier.metadata.name) \(state)")
    }
    guard try await present(resource.key) == nil else {
      throw APIError(.alreadyExists, "another \(kind.singular) is called \(name); delete it, or use --as NAME")
    }
    return try await commit([.require(resource.key, revision: 0), .mirror(resource)], by: caller).last?.resource
      ?? resource
  }

  /// An approver may name itself, and does not exist yet.
  private func withoutApproval(_ resource: Resource) -> Resource {
    var resource = resource
    resource.metadata.approval = nil
    return resource
  }
}
