import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// Creates or updates one pod so that it matches the Compose file.
struct PodUpdate: Sendable {
  private let workload: Translation.Workload
  private let api: CallersAPI
  /// The Compose files and their directory, unless they were uploaded.
  private let origin: (files: [String], directory: String)?
  /// While the pod has this ``Pod/revisionMark``, it is replaced even if nothing has changed.
  var outdatedMark: String?
  /// Whether an existing pod takes only its number of replicas from the file.
  var keepsExisting = false
  /// The grace period in seconds for containers that are replaced. It overrides their own.
  var grace: Int64?

  init(_ workload: Translation.Workload, of project: Project, _ api: CallersAPI) {
    self.workload = workload
    self.api = api
    origin = project.isUpload ? nil : (project.files, project.directory)
  }

  var name: String { workload.name }
  var services: [String] { workload.services.map(\.name) }

  private func currentPod() async throws -> Pod? { try await api.pod(named: name) }

  private func isOutdated(_ pod: Pod?) -> Bool { !keepsExisting && pod != nil && pod?.revisionMark == outdatedMark }

  /// Applies the pod together with its secrets and configs.
  ///
  /// - Returns: The results for the secrets and configs, followed by the result for the pod.
  private func declare(over before: Pod?, isStopped: Bool = false, isDryRun: Bool = false) async throws
    -> [V1.ApplyResults.Result]
  {
    if keepsExisting, let before { return [try await scale(before, isStopped: isStopped, isDryRun: isDryRun)] }
    var pod = workload.pod
    var spec = workload.spec
    if let (files, directory) = origin, before?.resource.annotation(Metadata.projectFilesAnnotation) != "" {
      // An existing pod without the annotation was declared in another way, and is not changed just to add it.
      pod.metadata.annotations[Metadata.projectFilesAnnotation] = files.joined(separator: ",")
      if files.first.flatMap(ResourceName.parent) != directory {
        pod.metadata.annotations[Metadata.projectDirectoryAnnotation] = directory
      }
    }
    spec.stopped = isStopped ? true : nil
    pod.spec = spec.json
    return try await api.apply(workload.values + [pod], isDryRun: isDryRun)
  }

  /// Sets the number of replicas and whether the pod is stopped. It does not use `apply`, which would roll out new
  /// images.
  private func scale(_ before: Pod, isStopped: Bool, isDryRun: Bool) async throws -> V1.ApplyResults.Result {
    var pod = Fetched<V1.Pod>(answer: before.resource.untyped.without(.status))
    pod.spec[.replicas] = workload.spec[.replicas]
    pod.spec.shareVolumes = workload.spec.shareVolumes
    pod.spec.stopped = isStopped ? true : nil
    let path = CallersAPI.path(V1.Pod.kind, name) + (isDryRun ? "?dryRun=true" : "")
    let after = V1.Resource(try await api.call("PUT", path, body: pod.untyped.json))
    return .init(action: after.spec == before.resource.spec.json ? "unchanged" : "updated", resource: after)
  }

  /// Returns whether applying the file would replace the pod's cells.
  private func wouldReplace(_ pod: Pod) async throws -> Bool {
    let results = try await declare(over: pod, isDryRun: true)
    return PodChange(pod, results: results, recreates: isOutdated(pod), restarts: false).replacesCells
  }

  /// Declares the pod without starting it. A pod whose cells would be replaced is deleted first, and a pod that has not
  /// changed stays as it is.
  func create() async throws {
    var before = try await currentPod()
    if let pod = before, try await wouldReplace(pod) {
      if let grace { try await api.stop([pod], grace: grace) }
      try await api.delete([pod.resource.untyped])
      before = nil
    }
    let isStopped = before == nil || before?.resource.spec.stopped == true
    let results = try await declare(over: before, isStopped: isStopped)
    try await api.poll(.now + .seconds(120)) {
      (try await api.get(V1.Pod.kind, name)?.isObserved != false, "pod \(name) is not being created")
    }
    api.report("pod \(name) \(results.last?.action ?? "created")")
  }

  /// Updates the pod and starts its containers.
  ///
  /// - Parameter restarts: Whether a dependency that restarts this pod has changed.
  /// - Returns: Whether the pod has changed.
  func start(restarts: Bool) async throws -> Bool {
    let before = try await currentPod()
    if let before, let grace, try await wouldReplace(before) { try await api.stop([before], grace: grace) }
    let results = try await declare(over: before)
    let change = PodChange(before, results: results, recreates: isOutdated(before), restarts: restarts)
    switch change {
    case .created: api.report("pod \(name) created")
    case .updated: api.report("pod \(name) updated")
    case .scaled(let pod):
      try await startRemainingReplicas(of: pod)
      api.report("pod \(name) updated")
    case .replaced(let pod):
      try await replace(pod)
      api.report("pod \(name) updated")
    case .kept(let pod, let processes):
      try await api.control(restarts ? "restart" : "start", processes, of: pod, grace: grace)
      if outdatedMark != nil, !keepsExisting {
        // The daemon has replaced the pod by itself, when a secret that it shares was applied with another pod.
        api.report("pod \(name) updated")
        return true
      }
      if processes.isEmpty { api.report("pod \(name) unchanged") }
    }
    return change.isChange
  }

  /// Starts a new revision of the pod, whose cells get the current images, secrets and configs.
  private func replace(_ pod: Pod) async throws {
    _ = try await api.call(
      "POST", CallersAPI.path(V1.Pod.kind, name) + "/control", body: ["action": "restart"])
    try await api.poll(.now + .seconds(120)) {
      let count = try await api.get(V1.Pod.self, name)?.status.restartCount
      return (count != pod.resource.status.restartCount, "pod \(name) is not being replaced")
    }
  }

  /// Waits until the daemon has chosen the replicas that remain after scaling, and starts those of their containers
  /// that were not running.
  private func startRemainingReplicas(of before: Pod) async throws {
    let stoppedProcesses = Set(before.processes(of: [], toRestart: false).map(\.metadata.uid))
    guard !stoppedProcesses.isEmpty else { return }
    var pod = before
    try await api.poll(before.deadline) {
      pod = try await currentPod() ?? before
      return (pod.isSettled, "pod \(name) is not being scaled: \(pod.resource.message)")
    }
    try await api.control(
      "start", pod.processes(of: []).filter { stoppedProcesses.contains($0.metadata.uid) }, of: pod)
  }
}
