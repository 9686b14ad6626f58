import CommonSchema
import JSON
import Model
import Store

extension Resource {
  /// Whether the resource has `spec.stopped: true`, which means the same for every kind that has the field.
  public var isDeclaredStopped: Bool { spec["stopped"] == true }
}

/// Stops and starts workloads by writing `spec.stopped`. The request must have been authorized and approved.
struct WorkloadStopper {
  private static let attemptsMax = 10
  /// The time that a node has to apply a spec.
  private static let nodeTimeout = Duration.seconds(30)

  let store: ResourceStore
  let writer: ResourceWriter

  /// Sets or removes `spec.stopped`, and tries again if the resource was written in between.
  func setStopped(_ isStopped: Bool, _ resource: Resource) async throws -> Resource {
    var resource = resource
    var attempt = 1
    while true {
      var spec = resource.spec.objectValue ?? [:]
      spec["stopped"] = isStopped ? .bool(true) : .none
      resource.spec = .object(spec)
      do {
        return try await writer.declare(resource, expected: resource.metadata.revision, isControl: true)
      } catch StoreError.conflict where attempt < Self.attemptsMax {
        resource = try await store.get(resource.key)
        attempt += 1
      }
    }
  }

  /// Removes `spec.stopped` and waits until the node has started the workload.
  func start(_ resource: Resource) async throws {
    // A node that has not seen the field would not notice its removal either.
    let stopped = try await waitUntilApplied(resource)
    let starting = try await setStopped(false, stopped)
    let status = try await waitUntilApplied(starting).commonStatus
    guard status.nextRetryAt != nil else { return }
    throw APIError(.failedPrecondition, "spec.stopped was removed, but it cannot start yet: \(status.message ?? "")")
  }

  /// Waits until the node has applied the resource's spec or has failed to, and returns the resource as it is then.
  private func waitUntilApplied(_ resource: Resource) async throws -> Resource {
    let applied = try await within(Self.nodeTimeout, "the node") { [store] in
      try await store.wait(for: resource) { current in
        let status = current.commonStatus
        let hasSeenSpec = (status.observedGeneration ?? 0) >= resource.metadata.generation
        return hasSeenSpec && !["Installing", "Starting"].contains(status.reason)
      }
    }
    guard let applied else { throw StoreError.notFound(resource.key) }
    return applied
  }
}
