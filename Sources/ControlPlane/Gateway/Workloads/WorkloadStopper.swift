import CommonSchema
import JSON
import Model
import Store

extension Resource {
  /// Whether it has `spec.stopped: true`, which means the same for every kind that has the field.
  public var isDeclaredStopped: Bool { spec["stopped"] == true }
}

extension Gateway {
  /// Sets or removes `spec.stopped`. Changes of the status in between are no conflict.
  public func setStopped(_ isStopped: Bool, _ resource: Resource) async throws -> Resource {
    var resource = resource
    for attempt in 1... {
      var spec = resource.spec.objectValue ?? [:]
      spec["stopped"] = isStopped ? .bool(true) : .none
      resource.spec = .object(spec)
      do {
        return try await declare(resource, expected: resource.metadata.revision, isControl: true)
      } catch StoreError.conflict where attempt < 10 {
        resource = try await find(resource.key)
      }
    }
    return resource
  }

  /// Removes `spec.stopped` and waits until the node has started the workload, for routes that answer with its state.
  public func startStopped(_ resource: Resource) async throws {
    // A node that has not seen the field would not notice its removal either.
    let stopped = try await applied(resource)
    let status = try await applied(setStopped(false, stopped)).commonStatus
    guard status.nextRetryAt != nil else { return }
    throw APIError(.failedPrecondition, "spec.stopped was removed, but it cannot start yet: \(status.message ?? "")")
  }

  /// The resource once its node has applied the specification, or has failed to.
  private func applied(_ resource: Resource) async throws -> Resource {
    let found = try await within(.seconds(30), "the node") { [store] in
      try await store.wait(for: resource) { present in
        let status = present.commonStatus
        return status.observedGeneration ?? 0 >= resource.metadata.generation
          && !["Installing", "Starting"].contains(status.reason)
      }
    }
    guard let found else { throw StoreError.notFound(resource.key) }
    return found
  }
}
