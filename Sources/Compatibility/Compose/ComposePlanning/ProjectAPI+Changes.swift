import Async
import CommonSchema
import ContainersSchema
import JSON
import Model

/// Changes to a project's resources that take time, each of which returns when it has taken effect.
extension ProjectAPI {
  /// Deletes resources at the same time, and waits until they are gone.
  package func delete(_ resources: [V1.Resource]) async throws {
    func present(_ resource: V1.Resource) async throws -> V1.Resource? { try await get(resource.kind, resource.name) }
    for resource in resources where try await present(resource) != nil {
      do {
        _ = try await call("DELETE", Self.path(resource.kind, resource.name), body: .none)
      } catch let error as APIError where error.code == .notFound {
        // It was being deleted already, such as by an approved initiative.
      }
    }
    for resource in resources {
      try await poll(.now + resource.controlTime) {
        let current = try await present(resource)
        return (
          current?.metadata.uid != resource.metadata.uid,
          "\(resource.identity) is still there: \(current?.message ?? "")"
        )
      }
      report("\(resource.identity) deleted")
    }
  }

  /// Starts, stops or restarts processes in place, so that their files and logs stay, and waits until that is done.
  ///
  /// - Parameter grace: The seconds until SIGKILL. It overrides the service's own grace period.
  package func control(_ action: String, _ processes: [Fetched<V1.Process>], of pod: Pod, grace: Int64? = nil)
    async throws
  {
    if action == "restart", grace != nil {
      try await control("stop", processes.filter { !$0.isAtRest }, of: pod, grace: grace)
      return try await control("start", processes, of: pod)
    }
    let body = JSON.object(["action": .string(action)]).with(["graceSeconds": action == "stop" ? grace?.json : .none])
    for process in processes {
      _ = try await call("POST", Self.path(V1.Process.kind, process.name) + "/control", body: body)
    }
    for process in processes {
      try await poll(pod.deadline + Duration.seconds(grace ?? 0)) {
        guard let now = try await get(V1.Process.kind, process.name) else { return (true, "") }
        let hasRun = ProcessRunMark(now) != ProcessRunMark(process.untyped)
        let isDone = action == "stop" ? now.phase == "Stopped" : hasRun && now.phase != "Stopped"
        return (
          now.isObserved && isDone, "process \(process.name) is \(now.phase): \(now.message)"
        )
      }
    }
  }

  /// Stops services in reverse dependency order.
  ///
  /// - Parameter services: The services to stop. An empty list means all services of the pods.
  package func stop(_ pods: [Pod], services: [String] = [], grace: Int64?) async throws {
    for wave in pods.waves {
      try await withThrowingDiscardingTaskGroup { group in
        for pod in wave {
          group.addTask {
            for service in pod.services.reversed() where services.isEmpty || services.contains(service) {
              let active = pod.active(of: service)
              try await control("stop", active, of: pod, grace: grace)
              if !active.isEmpty { report("service \(service) stopped") }
            }
          }
        }
      }
    }
  }

  /// Creates or updates the project's own networks and volumes.
  package func createShared(_ declared: [V1.Manifest]) async throws {
    guard !declared.isEmpty else { return }
    let results = try await apply(declared)
    for result in results where ["created", "updated"].contains(result.action) {
      report("\(result.resource.identity) \(result.action)")
    }
    let created = results.filter { $0.action == "created" }.map(\.resource)
    let hasOutboundNetwork = created.contains { Fetched<V1.Network>($0).map { $0.spec.internal != true } == true }
    if hasOutboundNetwork {
      report(
        "note: services reach each other and public addresses; this host and private networks are blocked "
          + "(x-aether opens those)")
    }
  }

  /// Calls `check` at growing intervals until it is done. At the deadline it throws, with the last state as the reason.
  package func poll(_ deadline: ContinuousClock.Instant, _ check: () async throws -> (isDone: Bool, state: String))
    async throws
  {
    var backoff = Backoff(first: .milliseconds(5), last: .seconds(1))
    while true {
      let (isDone, state) = try await check()
      if isDone { return }
      guard .now < deadline else { throw APIError(.requestTimeout, "timed out: \(state)") }
      try await Task.sleep(for: min(backoff.next(), deadline - .now))
    }
  }
}
