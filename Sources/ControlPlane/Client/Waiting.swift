import Arguments
import Async
import CommonSchema
import JSON
import Model

/// Waits for a resource by polling with growing intervals.
public enum Waiting {
  public static func deadline(_ arguments: ParsedArguments) throws -> ContinuousClock.Instant {
    let text = arguments.value("timeout") ?? ""
    guard let milliseconds = Quantity.parse(text, .duration) else {
      throw UsageError("--timeout is \"\(text)\"; accepted: \(Quantity.Unit.duration.accepted)", path: arguments.path)
    }
    return .now + .milliseconds(milliseconds)
  }

  /// Polls until `isDone` returns true.
  ///
  /// - Throws: ``APIError`` `requestTimeout` with the last state reported by `isDone`.
  public static func poll(
    _ deadline: ContinuousClock.Instant, _ isDone: () async throws -> (done: Bool, present: String)
  ) async throws {
    var backoff = Backoff(first: .milliseconds(5), last: .seconds(1))
    while true {
      let (done, present) = try await isDone()
      if done { return }
      guard .now < deadline else { throw APIError(.requestTimeout, "timed out: \(present)") }
      try await Task.sleep(for: min(backoff.next(), deadline - .now))
    }
  }

  public static func until(
    _ kind: KindDescription, _ name: String, phase: String, _ client: APIClient, _ deadline: ContinuousClock.Instant
  ) async throws {
    try await until(kind, name, needsUpdate: phase == "Running", client, deadline) { $0.commonStatus.phase == phase }
  }

  /// Waits until a workload runs, a job has completed or is scheduled, or another resource is ready.
  static func untilUp(
    _ kind: KindDescription, _ name: String, _ client: APIClient, _ deadline: ContinuousClock.Instant
  ) async throws {
    try await until(kind, name, needsUpdate: true, client, deadline) { resource in
      let status = resource.commonStatus
      let isJob = resource.status["runs"] != nil
      if status.phase == "Running", !isJob { return true }
      switch Readiness(resource) {
      case .reached(let state): return state == "ready" || isJob && state != "Suspended"
      case .failed(let state) where isJob: throw APIError(.internal, "\(kind.singular) \(name) is \(state)")
      case .failed, .waiting: return false
      }
    }
  }

  /// - Parameter condition: its type, optionally followed by `=False`.
  public static func until(
    _ kind: KindDescription, _ name: String, condition: String, _ client: APIClient, _ deadline: ContinuousClock.Instant
  ) async throws {
    let parts = condition.lowercased().split(separator: "=").map(String.init)
    let needsUpdate = ["ready", "ready=true", "updated", "updated=true"].contains(condition.lowercased())
    try await until(kind, name, needsUpdate: needsUpdate, client, deadline) { resource in
      resource.commonStatus.conditions.contains {
        $0.type.lowercased() == parts.first && $0.status.rawValue.lowercased() == (parts.count > 1 ? parts[1] : "true")
      }
    }
  }

  /// - Parameter needsUpdate: the state does not count while the workload still has the previous specification.
  private static func until(
    _ kind: KindDescription, _ name: String, needsUpdate: Bool, _ client: APIClient,
    _ deadline: ContinuousClock.Instant,
    _ isReached: (V1.Resource) throws -> Bool
  ) async throws {
    try await poll(deadline) {
      let resource = try await client.resource(kind.path(name))
      let status = resource.commonStatus
      // The status must belong to the latest specification, not to an earlier one.
      let isCurrent = status.observedGeneration ?? .max >= resource.metadata.generation
      if needsUpdate, resource.isObserved, let cause = Readiness.rollback(of: resource) {
        throw APIError(.internal, "\(kind.singular) \(name) is rolled back: \(cause)")
      }
      let isUpdated = !needsUpdate || status.conditions[type: "Updated"]?.isTrue != false
      let state = "\(kind.singular) \(name) is \(status.phase ?? "Pending")" + (status.message.map { ": \($0)" } ?? "")
      let isDone = try isReached(resource)
      if isCurrent, !isDone, status.conditions[type: "Ended"]?.isTrue == true {
        throw APIError(.internal, state)
      }
      return (isDone && isCurrent && isUpdated, state)
    }
  }

  public static func untilGone(
    _ kind: KindDescription, _ name: String, uid: String?, _ client: APIClient, _ deadline: ContinuousClock.Instant
  ) async throws {
    try await poll(deadline) {
      do {
        let resource = try await client.resource(kind.path(name))
        let isOther = uid != nil && resource.metadata.uid != uid
        return (isOther, "\(kind.singular) \(name) is \(resource.commonStatus.phase ?? "present")")
      } catch let error as APIError where error.code == .notFound {
        return (true, "")
      }
    }
  }
}
