import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// Creates or updates one pod so that it matches the Compose file.
struct PodUpdate: Sendable {
  /// The pod as it is to be, and the secrets and configs that it reads.
  private let pod: V1.Manifest
  private let values: [V1.Manifest]
  let services: [String]
  private let api: CallersAPI
  /// The Compose files and their directory, unless they were uploaded.
  private var origin: (files: [String], directory: String)?
  /// While the pod has this ``Pod/revisionMark``, it is replaced even if nothing has changed.
  var outdatedMark: String?
  /// Whether an existing pod takes only its number of replicas from the file.
  var keepsExisting = false
  /// The grace period in seconds for containers that are replaced. It overrides their own.
  var grace: Int64?

  init(_ pod: V1.Manifest, values: [V1.Manifest], services: [String], _ api: CallersAPI) {
    self.pod = pod
    self.values = values
    self.services = services
    self.api = api
  }

  init(_ workload: Translation.Workload, of project: Project, _ api: CallersAPI) {
    self.init(workload.pod, values: workload.values, services: workload.services.map(\.name), api)
    origin = project.isUpload ? nil : (project.files, project.directory)
  }

  var name: String { pod.metadata.name }
  var wantedSpec: V1.Pod.Spec { V1.Pod.Spec(pod.spec) }

  private func currentPod() async throws -> Pod? { try await api.pod(named: name) }

  private func isOutdated(_ pod: Pod?) -> Bool { !keepsExisting && pod != nil && pod?.revisionMark == outdatedMark }

  /// Applies the pod together with its secrets and configs.
  ///
  /// - Parameters:
  ///   - keepsHold: Whether the annotation of ``holdRevision()`` stays.
  ///   - replacementGrace: The seconds that the present containers have to stop, if the daemon replaces them.
  /// - Returns: The results for the secrets and configs, followed by the result for the pod.
  private func declare(
    over before: Pod?, isStopped: Bool = false, keepsHold: Bool = false, replacementGrace: Int64? = nil,
    isDryRun: Bool = false
  ) async throws -> [V1.ApplyResults.Result] {
    if keepsExisting, let before { return [try await scale(before, isStopped: isStopped, isDryRun: isDryRun)] }
    var pod = pod
    var spec = wantedSpec
    if let (files, directory) = origin, before?.resource.annotation(Metadata.projectFilesAnnotation) != "" {
      // An existing pod without the annotation was declared in another way, and is not changed just to add it.
      pod.metadata.annotations[Metadata.projectFilesAnnotation] = files.joined(separator: ",")
      if files.first.flatMap(ResourceName.parent) != directory {
        pod.metadata.annotations[Metadata.projectDirectoryAnnotation] = directory
      }
    }
    pod.metadata.annotations[Names.heldRevisionAnnotation] = keepsHold ? before?.hold : nil
    if let replacementGrace, let before, let latest = before.resource.status.history.last {
      pod.metadata.annotations[Names.replacementGraceAnnotation] =
        "\(before.resource.metadata.uid)/\(latest.revision)/\(replacementGrace)"
    }
    spec.stopped = isStopped ? true : nil
    pod.spec = spec.json
    return try await api.apply(values + [pod], isDryRun: isDryRun)
  }

  /// Sets the number of replicas and whether the pod is stopped. It does not use `apply`, which would roll out new
  /// images.
  private func scale(_ before: Pod, isStopped: Bool, isDryRun: Bool) async throws -> V1.ApplyResults.Result {
    var pod = Fetched<V1.Pod>(answer: before.resource.untyped.without(.status))
    pod.spec[.replicas] = wantedSpec[.replicas]
    pod.spec.shareVolumes = wantedSpec.shareVolumes
    pod.spec.stopped = isStopped ? true : nil
    let path = CallersAPI.path(V1.Pod.kind, name) + (isDryRun ? "?dryRun=true" : "")
    let after = V1.Resource(try await api.call("PUT", path, body: pod.untyped.json))
    return .init(action: after.spec == before.resource.spec.json ? "unchanged" : "updated", resource: after)
  }

  /// Returns the results that ``start(restarts:rerunsCompleted:)`` would have. It throws if the daemon would refuse that.
  func dryRun(over pod: Pod?) async throws -> [V1.ApplyResults.Result] { try await declare(over: pod, isDryRun: true) }

  private func wouldReplace(_ pod: Pod) async throws -> Bool {
    PodChange(pod, results: try await dryRun(over: pod), recreates: isOutdated(pod), restarts: false).replacesCells
  }

  /// Keeps the daemon from replacing the pod by itself when a secret or config changes. Otherwise all users of a secret
  /// would restart as soon as the first of them is updated.
  func holdRevision() async throws {
    guard let current = try await currentPod(), let latest = current.resource.status.history.last else { return }
    var manifest = V1.Manifest(current.resource.untyped.without(.status).json)
    manifest.metadata.annotations[Names.heldRevisionAnnotation] = "\(current.resource.metadata.uid)/\(latest.revision)"
    _ = try await api.call("PUT", CallersAPI.path(V1.Pod.kind, name), body: manifest.json)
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

  /// Declares the pod as stopped, whether or not it runs now.
  func declareStopped() async throws {
    let results = try await declare(over: currentPod(), isStopped: true)
    api.report("pod \(name) \(results.last?.action ?? "updated"), and is stopped")
  }

  /// Updates the pod and starts its containers.
  ///
  /// - Parameters:
  ///   - restarts: Whether a dependency that restarts this pod has changed.
  ///   - rerunsCompleted: Whether containers of an unchanged pod start again after they have completed.
  /// - Returns: Whether the pod has changed.
  func start(restarts: Bool, rerunsCompleted: Bool = true) async throws -> Bool {
    let before = try await currentPod()
    var replacementGrace: Int64?
    if let before, let grace, try await wouldReplace(before) { replacementGrace = grace }
    let keepsHold = isOutdated(before) && before?.hold != nil
    let results = try await declare(over: before, keepsHold: keepsHold, replacementGrace: replacementGrace)
    var change = PodChange(before, results: results, recreates: isOutdated(before), restarts: restarts)
    if !rerunsCompleted, case .kept(let pod, let processes) = change {
      change = .kept(pod, starting: processes.filter { $0.phase != "Completed" })
    }
    switch change {
    case .created: api.report("pod \(name) created")
    case .updated: api.report("pod \(name) updated")
    case .scaled(let pod):
      try await startRemainingReplicas(of: pod)
      api.report("pod \(name) updated")
    case .replaced(let pod):
      try await replace(pod)
      if keepsHold { _ = try await declare(over: before, replacementGrace: replacementGrace) }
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

extension Pod {
  fileprivate var hold: String? { resource.metadata.annotations[Names.heldRevisionAnnotation] }
}
