import CommonSchema
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// A pod of a project with its processes, as they were read.
package struct Pod: Sendable {
  /// Whether a service has met a condition. The text completes a sentence about the service, and `process` names the
  /// process whose log explains it.
  package enum Verdict: Equatable {
    case reached
    /// - Parameter isChecked: Whether the service has started, and only its health is in question.
    case waiting(String, isChecked: Bool, process: String?)
    case failed(String, process: String?)
  }

  package let resource: Fetched<V1.Pod>
  package let processes: [Fetched<V1.Process>]

  package init(resource: Fetched<V1.Pod>, processes: [Fetched<V1.Process>]) {
    self.resource = resource
    self.processes = processes
  }

  package var name: String { resource.name }
  package var services: [String] {
    resource.annotation(Names.servicesAnnotation).split(separator: " ").map(String.init)
  }
  package var dependencies: [Dependency] { Dependency.list(in: resource.metadata.annotations) }
  package var revision: Int64 { resource.status.revision ?? 0 }
  package var containers: [V1.Pod.Spec.Container] { resource.spec.containers }

  /// Whether the pod has the replicas that its specification asks for, and no others, whether they run or not.
  package var isSettled: Bool {
    let replicas = resource.status.replicas ?? .empty
    return resource.isObserved && replicas.updated == replicas.wanted && replicas.cells.count == replicas.wanted
  }

  /// Why the daemon cannot create the pod's replicas for now, such as a quota, or `nil` if nothing is refused.
  package var refusal: String? {
    resource.isObserved && resource.status.reason == "ReplicasRefused" ? resource.message : nil
  }

  /// How long the pod's containers may take to stop, in total.
  var gracePeriod: Duration { containers.map(\.stop.gracePeriod).reduce(.zero, +) }
  /// How long stopping or starting the pod may take.
  package var controlTime: Duration { gracePeriod + Self.controlTimeBeyondGrace }
  fileprivate static let controlTimeBeyondGrace = Duration.seconds(120)
  /// The deadline for a stop or start that begins now.
  package var deadline: ContinuousClock.Instant { ContinuousClock.now + controlTime }
  /// How long the pod may take to become healthy.
  var patience: Duration { resource.spec.rollout.timeout }

  /// Returns the processes of the services, without those that are being deleted.
  ///
  /// - Parameter services: An empty list means all services.
  package func processes(of services: [String]) -> [Fetched<V1.Process>] {
    let names = services.map(Names.resource)
    return processes.filter {
      $0.metadata.deletedAt == nil && (names.isEmpty || names.contains($0.label("aether/container")))
    }
  }

  /// Returns the service's processes that are running or about to run, which `stop` acts on.
  package func active(of service: String) -> [Fetched<V1.Process>] { processes(of: [service]).filter { !$0.isAtRest } }

  /// Returns the processes that `start` acts on, which are those at rest, or for `restart`, all processes of the
  /// services.
  package func processes(of services: [String], toRestart restarts: Bool) -> [Fetched<V1.Process>] {
    processes(of: services).filter { restarts || $0.isAtRest }
  }

  /// Returns the name that a process's service has in the Compose file.
  package func service(of process: Fetched<V1.Process>) -> String {
    services.first { Names.resource($0) == process.label("aether/container") } ?? process.label("aether/container")
  }

  /// Returns the number of the replica that a process runs in, counted from 1.
  package static func number(of process: Fetched<V1.Process>) -> Int {
    let container = ResourceName.parent(process.name)
    let replica = container.flatMap(ResourceName.parent)
    return replica?.split(separator: "-").last.flatMap { Int($0) } ?? 1
  }

  /// Returns the name shown for a process: `web`, or `web-2` for one of several replicas.
  package func title(of process: Fetched<V1.Process>) -> String {
    service(of: process) + (resource.spec.replicas > 1 ? "-\(Self.number(of: process))" : "")
  }

  package func container(of service: String) -> V1.Pod.Spec.Container? {
    containers.first { $0.name == Names.resource(service) }
  }

  /// Returns whether all replicas of a service meet the condition, are on their way to it, or have failed.
  ///
  /// - Parameter mayEnd: Whether a service that has completed counts as healthy.
  func verdict(_ service: String, _ condition: Dependency.Condition, mayEnd: Bool) -> Verdict {
    let status = resource.status
    let message = resource.message
    guard resource.isObserved else { return .waiting("is starting", isChecked: false, process: nil) }
    if status.reason == "RolledBack" { return .failed(message, process: nil) }
    let replicas = status.replicas ?? .empty
    let wanted = replicas.wanted
    let isReplaced = replicas.updated == wanted && replicas.cells.count == wanted
    let current = processes(of: [service]).filter { isReplaced || $0.name.hasPrefix("\(name)/v\(revision)-") }
    // Until the rollout is complete, a new replica has to get healthy so that the next one follows.
    let verdicts = current.map {
      Self.verdict(of: $0, isReplaced || condition == .completed ? condition : .healthy, mayEnd || !isReplaced)
    }
    if let failed = verdicts.first(where: { if case .failed = $0 { true } else { false } }) { return failed }
    if let open = verdicts.first(where: { $0 != .reached }) { return open }
    return isReplaced && current.count == wanted
      ? .reached : .waiting("is starting: \(message)", isChecked: false, process: nil)
  }

  /// Returns the verdict for a single process.
  private static func verdict(of process: Fetched<V1.Process>, _ condition: Dependency.Condition, _ mayEnd: Bool)
    -> Verdict
  {
    let exit = process.status.lastExit
    let message = process.message
    let ending = exit?[.message]?.stringValue ?? message
    switch (process.phase, condition) {
    case ("Failed", _) where exit?.reason == .startFailed, ("BackOff", _) where exit?.reason == .startFailed:
      return .failed("cannot be started: \(ending)", process: nil)
    case ("Running", .started), ("Running", .healthy), ("Completed", .started), ("Completed", .completed),
      ("Unready", .started), ("BackOff", .started), ("Failed", .started):
      return .reached
    case ("Completed", .healthy): return mayEnd ? .reached : .failed("has ended", process: process.name)
    case ("Failed", _): return .failed("has failed: \(ending)", process: process.name)
    case ("Stopped", _): return .failed("is stopped", process: nil)
    case ("BackOff", _): return .waiting("is restarting: \(ending)", isChecked: true, process: process.name)
    // Its health check decides how long that may take, unless it begins again and again.
    case ("Unready", .healthy) where process.isHealthStarting:
      let hasRestarted = process.status.restarts > 0
      return .waiting("is not healthy yet: \(message)", isChecked: hasRestarted, process: process.name)
    case ("Unready", .healthy) where process.hasDockerHealth:
      return .failed("is not healthy: \(message)", process: process.name)
    case ("Unready", .healthy): return .waiting("is not healthy: \(message)", isChecked: true, process: process.name)
    case ("Running", _), ("Unready", _): return .waiting("has not ended", isChecked: false, process: process.name)
    default: return .waiting("is starting: \(message)", isChecked: false, process: nil)
    }
  }
}

extension V1.Resource {
  /// How long it may take to stop, start or delete this resource.
  package var controlTime: Duration {
    Fetched<V1.Pod>(self).map { Pod(resource: $0, processes: []).controlTime } ?? Pod.controlTimeBeyondGrace
  }
}

extension Fetched<V1.Process> {
  /// Whether the process's health check distinguishes starting from unhealthy, as in Docker. On Kubernetes it does not.
  fileprivate var hasDockerHealth: Bool {
    spec.probes?.readiness?.startPeriod != nil && status.kubernetes == nil
  }

  /// Whether its health check has neither passed nor failed yet.
  package var isHealthStarting: Bool { hasDockerHealth && phase == "Unready" && status.reason == "Starting" }
}

extension [Pod] {
  /// The pods in batches, in the order in which they are stopped: no pod comes before one that depends on it. If
  /// dependencies form a cycle, the remaining pods are the last batch.
  package var waves: [[Pod]] {
    var remaining = self
    var waves: [[Pod]] = []
    while !remaining.isEmpty {
      let needed = Set(remaining.flatMap(\.dependencies).map(\.pod))
      let free = remaining.filter { !needed.contains($0.name) }
      waves.append(free.isEmpty ? remaining : free)
      remaining = free.isEmpty ? [] : remaining.filter { needed.contains($0.name) }
    }
    return waves
  }

  /// Returns the names of the given pods, and of those that `start` or `restart` also acts on: their dependencies, or
  /// the dependents that restart with them. The array must be in start order.
  package func reached(from given: Set<String>, byRestart restarts: Bool) -> Set<String> {
    var chosen = given
    if restarts {
      for pod in self where pod.dependencies.contains(where: { $0.restarts && chosen.contains($0.pod) }) {
        chosen.insert(pod.name)
      }
    } else {
      for pod in reversed() where chosen.contains(pod.name) { chosen.formUnion(pod.dependencies.map(\.pod)) }
    }
    return chosen
  }
}
