import ClusterAPI
import CommonSchema
import ContainersSchema
import GRPC
import Gateway
import Glibc
import JSON
import Model
import Store

/// The resources of one caller. Changes wait for their effect, since Aurae's calls return when the work is done.
struct NodeResources: Sendable {
  @TaskLocal static var current: NodeResources?

  let gateway: Gateway
  let caller: Caller

  /// Those of the call that this task handles.
  static func ofCall() throws(GRPCError) -> NodeResources {
    guard let current else { throw GRPCError(.unauthenticated) }
    return current
  }

  /// Whether the caller's work may be root on the node.
  var isPrivileged: Bool { caller.isAdministrator && geteuid() == 0 }

  func authorize(_ action: AccessAction, _ kind: String, _ name: String) throws(APIError) {
    try gateway.authorize(action, kind: kind, name: name, by: caller)
  }

  func allows(_ action: AccessAction, _ kind: String, _ name: String) -> Bool {
    gateway.allows(action, kind: kind, name: name, by: caller)
  }

  func find(_ kind: String, _ name: String) async throws -> Resource? {
    try await gateway.store.find(ResourceKey(owner: caller.user, kind: kind, name: name)).flatMap {
      $0.isDeleting ? nil : $0
    }
  }

  /// - Throws: `notFound` with the outermost cell that is missing.
  func cell(_ name: String) async throws -> Resource {
    if let found = try await find(V1.Cell.kind, name) { return found }
    if let parent = ResourceName.parent(name) { _ = try await cell(parent) }
    throw GRPCError(.notFound, "cell '\(name)' not found")
  }

  /// Creates a resource, and returns it when the node has started it. Nothing is left of one that cannot be started.
  func create(_ kind: String, _ name: String, _ spec: JSON, annotations: [String: String] = [:]) async throws
    -> Resource
  {
    var resource = Resource(
      kind: kind, metadata: Metadata(name: name, owner: caller.user, annotations: annotations), spec: spec)
    // The other calls reach only this node. What is inside of a cell follows it.
    if let node = gateway.membership.node, ResourceName.parent(name) == nil {
      resource.metadata.declaredPlacement = ["node": .string(node)]
    }
    // Calls for one name take turns.
    if let leaving = try await gateway.store.find(resource.key), leaving.isDeleting {
      try await gateway.store.wait(for: leaving)
    }
    let created = try await gateway.create(resource, by: caller)
    // In a task of its own, so that this holds for a client that does not wait, too.
    return try await Task { try await started(created) }.value
  }

  private func started(_ created: Resource) async throws -> Resource {
    let name = created.metadata.name
    let now = try await gateway.store.wait(for: created) { now in
      let isWaiting = now.commonStatus.reason == CellWait.starting
      return !now.isDeleting && now.isDecided && !isWaiting && ![nil, "Creating", "Starting"].contains(now.phase)
    }
    guard let now else { throw GRPCError(.notFound, "'\(name)' was removed while it started") }
    let startedAt = Typed<V1.Cell>(now)?.status.readyAt ?? Typed<V1.Process>(now)?.status.startedAt
    guard startedAt == nil, now.phase != "Stopped" else { return now }
    try await delete(now)
    throw GRPCError(
      now.phase == "Pending" ? .failedPrecondition : .internal, "'\(name)': \(now.commonStatus.message ?? "")"
    )
  }

  /// Deletes a resource with everything in it, and returns when nothing of it is left.
  func delete(_ resource: Resource) async throws {
    try await gateway.delete(resource.key, by: caller)
    try await gateway.store.wait(for: resource)
  }
}
