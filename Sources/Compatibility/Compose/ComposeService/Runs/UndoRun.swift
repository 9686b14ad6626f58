import CommonSchema
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import OperationsSchema

/// Returns a project to the snapshot of an earlier revision. It checks all resources before it changes the first.
struct UndoRun: Sendable {
  /// A pod of the snapshot, and how it comes back.
  private struct Target {
    var pod: Resource
    var update: PodUpdate
    /// Whether the pod has been deleted, and returns from the trash with the files of its containers.
    var isInTrash: Bool
    /// Whether one of the pod's secrets or configs returns to an earlier value.
    var getsOtherValues = false

    var isStopped: Bool { V1.Pod.Spec(pod.spec).stopped == true }
  }

  let run: Run
  let api: CallersAPI
  let records: ProjectRecords
  /// Keeps two runs from updating the same pod at once.
  let podLocks: KeyLocks

  private var history: RunHistory { RunHistory(run: run, api: api, records: records) }

  func perform() async throws {
    let plan = try await history.plan()
    let revision = try await history.revision(plan.earlierRevision)
    let snapshot = try await history.snapshot(of: revision)
    let trashed = Set(V1.Trash(try await api.call("GET", "/v1/trash", body: .none)).items.map(\.id))
    let present = try await api.pods()
    var targets = snapshot.pods.map { pod in
      let isInTrash = trashed.contains(pod.metadata.uid) && !present.contains { $0.name == pod.key.name }
      return Target(pod: pod, update: update(for: pod, in: snapshot), isInTrash: isInTrash)
    }
    let returnsData = run.options.data == true || run.options.saveData == true
    let data = returnsData ? DataReturn(to: revision, history) : nil
    let outdated = try await check(&targets, among: present)
    try await data?.check()

    run.undoing.update { $0 = .replacingData }
    try Task.checkCancellation()
    if plan.revision == nil { try await history.beginUndo(to: revision) }
    api.report("returning to revision \(revision.revision)" + (data == nil ? "" : ", with its data"))
    let marks = try await record(outdated, among: present)
    for index in targets.indices { targets[index].update.outdatedMark = marks[targets[index].update.name] }
    try await data?.perform()
    run.undoing.update { $0 = .replacingServices }
    try await removeLaterPods(present.filter { pod in !targets.contains { $0.update.name == pod.name } })
    try await restoreMissing(of: snapshot, from: trashed)
    try await restoreRoutes(of: snapshot)
    for target in targets where target.getsOtherValues {
      try await podLocks.with(target.pod.key) { try await target.update.holdRevision() }
    }
    var startup = Startup(api, timeout: run.options.timeoutSeconds)
    startup.takesAllSteps = true
    let handover = try await PortHandover(among: targets.map(\.update), api)
    try await startup.run(targets.map { step(for: $0, among: targets, handover) }, goal: .healthy)
    try await removeLaterValues(than: snapshot)
  }

  private func update(for pod: Resource, in snapshot: Snapshot) -> PodUpdate {
    let used = Set(records.gateway.kinds.references(of: pod).map(\.target))
    let values = snapshot.resources.filter { Self.valueKinds.contains($0.kind) && used.contains($0.key) }
    var update = PodUpdate(
      pod.manifest, values: values.map(\.manifest), services: ProjectRecords.services(of: pod), api)
    update.grace = run.options.graceSeconds
    return update
  }

  private static let valueKinds = [V1.Secret.kind, V1.Config.kind]

  // MARK: Checking

  /// Throws if the daemon would refuse a pod, or if the author may not delete one.
  ///
  /// - Returns: The marks of the pods that must be replaced although their specs stay the same, by their names.
  private func check(_ targets: inout [Target], among present: [Pod]) async throws -> [String: String] {
    var later = Dictionary(present.map { ($0.name, $0) }) { $1 }
    var outdated: [String: String] = [:]
    for (index, target) in targets.enumerated() where !target.isInTrash {
      let before = later.removeValue(forKey: target.update.name)
      let results: [V1.ApplyResults.Result]
      do {
        results = try await target.update.dryRun(over: before)
      } catch let error as APIError where error.field?.hasSuffix(Metadata.pinnedImagesAnnotation) == true {
        let images = target.pod.metadata.pinnedImages.map { "\($0.key)@\($0.value)" }.sorted().joined(separator: ", ")
        throw APIError(
          error.code, "an image of pod \(target.update.name) is no longer on the node; pull or load \(images)")
      }
      targets[index].getsOtherValues = PodChange.updatesValues(results)
      if case .replaced(let pod) = PodChange(before, results: results, restarts: false) {
        outdated[pod.name] = pod.revisionMark
      }
    }
    let gateway = records.gateway
    let author = try gateway.caller(run.author(gateway.access), actingFor: run.owner)
    for name in later.keys { try gateway.authorize(.delete, kind: V1.Pod.kind, name: name, by: author) }
    return outdated
  }

  /// Adds to the stored marks of outdated pods, and returns those that still apply.
  private func record(_ outdated: [String: String], among present: [Pod]) async throws -> [String: String] {
    var marks = outdated
    try await records.update(run.project, owner: run.owner) { status in
      for pod in present where status.outdatedPods[pod.name] == pod.revisionMark { marks[pod.name] = pod.revisionMark }
      status.outdatedPods = Members(sorting: marks)
    }
    return marks
  }

  // MARK: Changing

  private func removeLaterPods(_ pods: [Pod]) async throws {
    for wave in pods.waves { try await api.delete(wave.map(\.resource.untyped)) }
  }

  /// Deletes the secrets and configs that were added since, unless something uses them. Volumes and networks stay.
  private func removeLaterValues(than snapshot: Snapshot) async throws {
    var later: [V1.Resource] = []
    for kind in Self.valueKinds {
      let kept = Set(snapshot.resources.filter { $0.kind == kind }.map(\.key.name))
      later += try await api.list(kind).filter { !kept.contains($0.name) }
    }
    let users = try await api.users(of: later, besides: [])
    try await api.delete(later.filter { users[$0.identity] == nil })
  }

  /// Declares the networks as they were, and brings back the volumes, secrets and configs that have been deleted.
  private func restoreMissing(of snapshot: Snapshot, from trashed: Set<String>) async throws {
    var declared: [V1.Manifest] = []
    for resource in snapshot.resources where ![V1.Pod.kind, V1.Route.kind].contains(resource.kind) {
      let isPresent = try await api.get(resource.kind, resource.key.name) != nil
      if isPresent, resource.kind != V1.Network.kind { continue }
      if trashed.contains(resource.metadata.uid) {
        try await api.restoreFromTrash(resource.metadata.uid)
        api.report("\(resource.key.label) restored")
        continue
      }
      if resource.kind == V1.Volume.kind { api.warn("\(resource.key.label) is not in the trash, and starts empty") }
      declared.append(resource.manifest)
    }
    if !declared.isEmpty { _ = try await api.apply(declared) }
  }

  /// Declares the routes as they were, with the users of their logins, and deletes later ones.
  private func restoreRoutes(of snapshot: Snapshot) async throws {
    let names = Set(snapshot.routes.map(\.key.name))
    let secrets = Set(names.map(Names.users(ofRoute:)))
    let users = snapshot.resources.filter { $0.kind == V1.Secret.kind && secrets.contains($0.key.name) }
    let later = try await api.routes().filter { !names.contains($0.name) }
    try await api.replaceRoutes(later, with: (users + snapshot.routes).map(\.manifest))
  }

  /// Returns the step for a pod. No dependency is required, since an old migration may fail on a newer database.
  private func step(for target: Target, among targets: [Target], _ handover: PortHandover) -> Startup.Step {
    let running = Set(targets.filter { !$0.isStopped }.map(\.update.name))
    var dependencies = Dependency.list(in: Members(sorting: target.pod.metadata.annotations))
    dependencies.removeAll { !running.contains($0.pod) }
    for index in dependencies.indices { dependencies[index].isRequired = false }
    let update = target.update
    return Startup.Step(pod: update.name, services: target.isStopped ? [] : update.services, dependencies: dependencies)
    {
      restarts in
      try await handover.prepare(update.name) { giver, work in
        try await podLocks.with(V1.Pod.key(owner: run.owner, name: giver.name)) { try await work() }
      }
      return try await podLocks.with(target.pod.key) {
        if target.isInTrash {
          try await api.restoreFromTrash(target.pod.metadata.uid)
          api.report("pod \(update.name) restored")
        } else if target.isStopped {
          try await update.declareStopped()
        } else {
          return try await update.start(restarts: restarts, rerunsCompleted: false)
        }
        return true
      }
    }
  }
}
