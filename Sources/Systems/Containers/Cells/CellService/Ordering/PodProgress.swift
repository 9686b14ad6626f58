import ContainersSchema
import JSON
import Model

/// How far the containers of a pod have come since their nodes started, and what the pod depends on.
struct PodProgress: Sendable, Equatable {
  struct Container: Sendable, Equatable {
    enum Stage: String, Sendable {
      /// Somebody has stopped it.
      case stopped
      /// It has not run since its node started.
      case pending
      /// It runs, and its health check has neither passed nor failed yet.
      case starting
      case healthy, unhealthy, restarting, completed, failed
    }

    var name: String
    var stage: Stage
    /// What is wrong with it, or an empty text.
    var problem = ""
  }

  var dependencies: [PodDependency] = []
  /// The containers of all replicas.
  var containers: [Container] = []

  /// Returns the containers of a service, without those that are stopped.
  func containers(of service: String) -> [Container] {
    let name = String(service.map { "_.".contains($0) ? "-" : $0 })
    // Compose shortens a long name. All containers of the pod stand for such a service.
    let named = containers.contains { $0.name == name } ? containers.filter { $0.name == name } : containers
    return named.filter { $0.stage != .stopped }
  }
}

extension PodProgress.Container {
  /// What the node has of a process.
  enum Run {
    /// It has not been started since the node started.
    case none
    case running(startedAt: Timestamp)
    case exited
  }

  private static let problemLengthMax = 200

  /// Combines the stored status of a process with what its node has. After a power cut, the status is out of date.
  init(_ process: Typed<V1.Process>, run: Run) {
    let status = process.status
    let stage: Stage =
      switch (run, process.phase) {
      case _ where process.spec.stopped == true || process.isDeleting: .stopped
      case (.running(let startedAt), _) where startedAt != status.startedAt: .starting
      case (.running, "Running"): .healthy
      case (.running, "Unready") where status.reason != "Starting": .unhealthy
      case (.running, _): .starting
      case (_, "Stopped"): .stopped
      case (_, "Completed"): .completed
      case (_, "Failed"): .failed
      case (.exited, "BackOff"): .restarting
      case (.exited, _): .starting
      case (.none, _): .pending
      }
    let isOnItsWay = [StartGate.waitingReason, "NodeStopped", "Starting"].contains(status.reason)
    let hasProblem = [.unhealthy, .restarting, .failed].contains(stage) || stage == .pending && !isOnItsWay
    self.init(
      name: process.metadata.labels[PodTemplate.containerLabel] ?? "", stage: stage,
      problem: hasProblem ? String((status.message ?? "").prefix(Self.problemLengthMax)) : "")
  }

  /// Takes the stored status of a process at its word.
  init(stored process: Typed<V1.Process>) {
    switch (process.phase, process.status.startedAt) {
    case ("Running", let startedAt?), ("Unready", let startedAt?):
      self.init(process, run: .running(startedAt: startedAt))
    case ("BackOff", _): self.init(process, run: .exited)
    default: self.init(process, run: .none)
    }
  }

  fileprivate init(json: JSON) {
    self.init(
      name: json["name"].text, stage: Stage(rawValue: json["stage"].text) ?? .pending,
      problem: String(json["problem"].text.prefix(Self.problemLengthMax)))
  }

  fileprivate var json: JSON { ["name": .string(name), "stage": .string(stage.rawValue), "problem": .string(problem)] }
}

/// The progress of the pods of a project, by name, as nodes send it to each other.
extension [String: PodProgress] {
  init(pods json: JSON?) {
    self = [:]
    for pod in json.items {
      self[pod["name"].text] = PodProgress(
        dependencies: pod["dependencies"].items.map(PodDependency.init(json:)),
        containers: pod["containers"].items.map(PodProgress.Container.init(json:)))
    }
  }

  var podsJSON: JSON {
    .array(
      map { name, pod in
        [
          "name": .string(name), "dependencies": .array(pod.dependencies.map(\.json)),
          "containers": .array(pod.containers.map(\.json)),
        ]
      })
  }
}
