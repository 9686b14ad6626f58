import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// Brings one pod to what the file says.
struct PodUpdate: Sendable {
  /// The Compose files of a pod, for `ls`.
  static let filesAnnotation = "compose/files"

  private let workload: Translation.Workload
  private let application: Application
  private let files: [String]
  /// Even if nothing has changed.
  var recreates = false
  /// A pod that exists takes nothing but its number of replicas from the file.
  var keepsExisting = false
  /// The seconds that containers get to end when they are replaced, instead of their own.
  var grace: Int64?

  init(_ workload: Translation.Workload, _ preparation: Preparation) {
    self.workload = workload
    application = preparation.application
    files = preparation.project.files
  }

  private var name: String { workload.name }

  var step: Startup.Step {
    Startup.Step(pod: name, services: workload.services.map(\.name), dependencies: workload.dependencies) {
      try await start(restarts: $0)
    }
  }

  private func present() async throws -> Pod? { try await application.pods().first { $0.name == name } }

  /// - Returns: the results for its values, and then for the pod.
  private func declare(over before: Pod?, isStopped: Bool = false, isDryRun: Bool = false) async throws
    -> [V1.ApplyResults.Result]
  {
    if keepsExisting, let before { return [try await scale(before, isStopped: isStopped, isDryRun: isDryRun)] }
    var pod = workload.pod
    var spec = workload.spec
    if before?.resource.annotation(Self.filesAnnotation) != "" {
      // A pod that was declared in another way is not changed just for this.
      pod.metadata.annotations[Self.filesAnnotation] = files.joined(separator: ",")
    }
    spec.stopped = isStopped ? true : nil
    pod.spec = spec.json
    return try await application.apply(workload.values + [pod], isDryRun: isDryRun)
  }

  /// Not by `apply`, which would roll new images out.
  private func scale(_ before: Pod, isStopped: Bool, isDryRun: Bool) async throws -> V1.ApplyResults.Result {
    var pod = before.resource.without(.status)
    pod.podSpec[.replicas] = workload.spec[.replicas]
    pod.podSpec.stopped = isStopped ? true : nil
    let path = Application.path(V1.Pod.kind, name) + (isDryRun ? "?dryRun=true" : "")
    let after = V1.Resource(try await application.call("PUT", path, body: pod.json))
    return .init(action: after.spec == before.resource.spec ? "unchanged" : "updated", resource: after)
  }

  private func wouldReplace(_ pod: Pod) async throws -> Bool {
    let results = try await declare(over: pod, isDryRun: true)
    return PodChange(pod, results: results, recreates: recreates, restarts: false).replacesCells
  }

  /// Declares it without starting it. One that has not changed stays as it is.
  func create() async throws {
    var before = try await present()
    if let pod = before, try await wouldReplace(pod) {
      if let grace { try await application.stop([pod], grace: grace) }
      try await application.delete([pod.resource])
      before = nil
    }
    let isStopped = before == nil || before?.resource.podSpec.stopped == true
    let results = try await declare(over: before, isStopped: isStopped)
    try await Waiting.poll(.now + .seconds(120)) {
      (try await application.get(V1.Pod.kind, name)?.isObserved != false, "pod \(name) is not being created")
    }
    Progress.print("pod \(name) \(results.last?.action ?? "created")")
  }

  /// - Parameter restarts: something that it restarts with has changed.
  /// - Returns: whether it has changed.
  private func start(restarts: Bool) async throws -> Bool {
    let before = try await present()
    if let before, let grace, try await wouldReplace(before) { try await application.stop([before], grace: grace) }
    let results = try await declare(over: before)
    let change = PodChange(before, results: results, recreates: recreates, restarts: restarts)
    switch change {
    case .created: Progress.print("pod \(name) created")
    case .updated: Progress.print("pod \(name) updated")
    case .scaled(let pod):
      try await startSurvivors(of: pod)
      Progress.print("pod \(name) updated")
    case .replaced(let pod):
      try await replace(pod)
      Progress.print("pod \(name) updated")
    case .kept(let pod, let processes):
      try await application.control(restarts ? "restart" : "start", processes, of: pod, grace: grace)
      if processes.isEmpty { Progress.print("pod \(name) unchanged") }
    }
    return change.isChange
  }

  /// Begins a revision, whose cells get the images and values that there are now.
  private func replace(_ pod: Pod) async throws {
    _ = try await application.client.call(
      "POST", Application.path(V1.Pod.kind, name) + "/control", body: ["action": "restart"])
    try await Waiting.poll(.now + .seconds(120)) {
      let count = try await application.get(V1.Pod.kind, name)?.podStatus.restartCount
      return (count != pod.resource.podStatus.restartCount, "pod \(name) is not being replaced")
    }
  }

  /// Starts the containers that were at rest, once the daemon has chosen the replicas that stay.
  private func startSurvivors(of before: Pod) async throws {
    let resting = Set(before.processes(of: [], toRestart: false).map(\.metadata.uid))
    guard !resting.isEmpty else { return }
    var pod = before
    try await Waiting.poll(before.deadline) {
      pod = try await present() ?? before
      return (pod.isSettled, "pod \(name) is not being scaled: \(pod.resource.message)")
    }
    try await application.control("start", pod.processes(of: []).filter { resting.contains($0.metadata.uid) }, of: pod)
  }
}
