import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// Carries out `up` or `create`. It gets all images and checks all resources before it changes the first.
struct UpRun: Sendable {
  let run: Run
  let api: CallersAPI
  let records: ProjectRecords
  /// Keeps two runs from updating the same pod at once.
  let podLocks: KeyLocks

  private var options: V1.ComposeRequest { run.options }
  private var history: RunHistory { RunHistory(run: run, api: api, records: records) }

  /// - Parameter known: The project as it has just been checked, or `nil` if it must be loaded from the store.
  func perform(_ known: CheckedProject?) async throws {
    var failure = run.plan.failure
    if failure == nil {
      do { return try await deploy(known) } catch {
        try Task.checkCancellation()
        failure = try await noteFailure(APIError(wrapping: error))
      }
    }
    try await rollBack(after: failure ?? .empty)
  }

  /// Stores the failure for a rollback, and returns it. It throws the error if no rollback follows.
  private func noteFailure(_ error: APIError) async throws -> V1.ComposeFailure {
    guard options.rollback == true || options.saveData == true else { throw error }
    let plan = try await history.plan()
    guard plan.revision != nil else {
      try await history.restoreSources()
      throw error
    }
    // A rollback must not take back what a later run has deployed.
    let isLatest = try await records.find(run.key)?.status.history.last?.revision == plan.revision
    guard options.rollback == true, plan.earlierRevision != nil, isLatest else { throw error }
    run.undoing.update { $0 = .replacingServices }
    api.warn("\(error.message.prefix { $0 != "\n" }); rolling back")
    let failure = V1.ComposeFailure(code: error.code.rawValue, message: error.message)
    try await history.beginRollback(after: failure)
    return failure
  }

  /// Returns the project to the revision before the run, and throws the failure that has caused that.
  private func rollBack(after failure: V1.ComposeFailure) async throws {
    var outcome = "it was rolled back"
    do {
      try await UndoRun(run: run, api: api, records: records, podLocks: podLocks).perform()
      try await history.completeRevision()
    } catch {
      try Task.checkCancellation()
      let reason = APIError(wrapping: error).message.prefix { $0 != "\n" }
      outcome = "its rollback has failed too (\(reason)), so try aether compose undo"
    }
    throw APIError(APIError.Code(rawValue: failure.code) ?? .internal, "\(outcome): \(failure.message)")
  }

  private func deploy(_ known: CheckedProject?) async throws {
    let project = try await prepared(known)
    let translation = project.translation
    let workloads = translation.workloads.filter { isNamed($0) || options.noDependencies != true }
    if options.onlyDependencies != true, run.plan.revision == nil { try await beginRevision(workloads, of: project) }
    // A resumed run must not renew or recreate a second time.
    let isFirstPass = !run.plan.has(.changedPods)
    if options.onlyDependencies != true {
      try await api.treatOrphans(of: translation, removes: options.removeOrphans == true)
    }
    if options.renewVolumes == true, isFirstPass {
      try await VolumeRenewal(api: api).renew(
        workloads.filter(isNamed), services: options.services, grace: options.graceSeconds)
    }
    try await api.createShared(project.dryRun.declared)
    // A new guard must be in place before what it guards is started.
    if options.onlyDependencies != true {
      try await api.replaceRoutes(project.dryRun.routes.removed, with: project.dryRun.routes.declared)
    }
    let pods = Dictionary(try await api.pods().map { ($0.name, $0) }) { $1 }
    if pods.isEmpty, options.onlyDependencies != true { api.report("note: " + Translation.noteOfDefaults) }
    let updated = options.onlyDependencies == true ? workloads.filter { needsStart($0, pods[$0.name]) } : workloads
    let outdated = try await recordChanges(to: updated, project.dryRun, pods, isFirstPass: isFirstPass)
    let updates = updated.map { workload in
      var update = PodUpdate(workload, of: translation.project, api)
      update.outdatedMark = outdated[workload.name]
      update.keepsExisting = options.recreate == .never
      update.grace = options.graceSeconds
      return update
    }
    guard options.action == .up else {
      for update in updates { _ = try await exclusively(update) { try await update.create() } }
      return
    }
    for update in updates where options.recreate != .never {
      guard PodChange.updatesValues(project.dryRun.workloads[update.name] ?? []) else { continue }
      _ = try await exclusively(update) { try await update.holdRevision() }
    }
    var startup = Startup(api, timeout: options.timeoutSeconds, changed: Set(run.plan.changedPods))
    let handover = try await PortHandover(among: updates, api)
    try await startup.run(steps(for: workloads, updates, handover), goal: options.wait == true ? .healthy : .started)
  }

  /// Records a new revision if the run is going to change a pod or a route.
  private func beginRevision(_ workloads: [Translation.Workload], of project: CheckedProject) async throws {
    let pods = Dictionary(try await api.pods().map { ($0.name, $0) }) { $1 }
    let results = workloads.map { project.dryRun.workloads[$0.name] ?? [] }
    let changesPod = zip(workloads, results).contains { workload, results in
      if case .kept = PodChange(pods[workload.name], results: results, restarts: false) { false } else { true }
    }
    let hasOrphans = pods.values.flatMap(\.services).contains { project.translation.project.service($0) == nil }
    let changesResource = changesPod || project.dryRun.routes.isChange
    guard changesResource || (hasOrphans && options.removeOrphans == true) || options.saveData == true else { return }
    try await history.beginUpdate(to: results.compactMap(\.last?.resource).map { try Resource(json: $0.json) })
  }

  /// Returns the checked project, after pulling the images that it lacks.
  private func prepared(_ known: CheckedProject?) async throws -> CheckedProject {
    if let known, known.pulls.isEmpty { return known }
    let source = try await records.source(run.plan.source ?? "", of: run.key).source
    let first = if let known { known } else { try await check(source, options) }
    guard !first.pulls.isEmpty else { return first }
    for image in first.pulls {
      do { try await api.pull(image.name) } catch let error as APIError {
        let place = image.service.value["image"]?.place.description ?? image.name
        throw APIError(error.code, "\(place): \(error.message)")
      }
    }
    var withoutPulls = options
    withoutPulls.pull = false
    return try await check(source, withoutPulls)
  }

  private func check(_ source: ProjectSource, _ options: V1.ComposeRequest) async throws -> CheckedProject {
    let project = try await CheckedProject(source, options, api)
    guard project.isValid else {
      throw APIError(.invalid, project.findings.errors.map(\.description).joined(separator: "\n"))
    }
    return project
  }

  private func isNamed(_ workload: Translation.Workload) -> Bool {
    options.services.isEmpty || workload.services.contains { options.services.contains($0.name) }
  }

  /// Returns whether a workload is a dependency that does not run yet.
  private func needsStart(_ workload: Translation.Workload, _ pod: Pod?) -> Bool {
    !isNamed(workload) && pod?.processes(of: []).contains(where: \.isRunning) != true
  }

  /// Stores which pods will change, and which must be replaced although their specs stay the same. Once the first secret
  /// has been applied, nothing else would tell the next daemon or the next run.
  ///
  /// - Returns: The marks of the pods that must be replaced, by their names.
  private func recordChanges(
    to workloads: [Translation.Workload], _ dryRun: DryRun, _ pods: [String: Pod], isFirstPass: Bool
  ) async throws -> [String: String] {
    let known = try await records.find(run.key)?.status.outdatedPods.dictionary ?? [:]
    var outdated = known.filter { pods[$0.key]?.revisionMark == $0.value }
    var changed = Set(run.plan.changedPods)
    for workload in workloads where options.recreate != .never {
      let pod = pods[workload.name]
      let isForced =
        isNamed(workload)
        ? options.recreate == .always || options.renewVolumes == true : options.recreateDependencies == true
      let change = PodChange(
        pod, results: dryRun.workloads[workload.name] ?? [], recreates: isForced && isFirstPass, restarts: false)
      if change.isChange { changed.insert(workload.name) }
      if case .replaced(let pod) = change { outdated[pod.name] = pod.revisionMark }
    }
    let hasOneTimeOptions =
      options.recreate == .always || options.renewVolumes == true || options.recreateDependencies == true
    let restartsDependents = workloads.contains { $0.dependencies.contains(where: \.restarts) }
    guard outdated != known || (isFirstPass && (hasOneTimeOptions || restartsDependents)) else { return outdated }
    try await records.update(run.project, owner: run.owner) { status in
      // Another run may have added marks meanwhile.
      let added = status.outdatedPods.dictionary.filter { known[$0.key] != $0.value }
      status.outdatedPods = Members(sorting: outdated.merging(added) { own, _ in own })
      status.changePlan(of: run.record.id) { $0.changedPods = changed.sorted() }
    }
    return outdated
  }

  /// Returns a step for each workload. One without an update is only waited for.
  private func steps(for workloads: [Translation.Workload], _ updates: [PodUpdate], _ handover: PortHandover)
    -> [Startup.Step]
  {
    let names = Set(workloads.map(\.name))
    let updatesByPod = Dictionary(updates.map { ($0.name, $0) }) { $1 }
    return workloads.map { workload in
      let isLeftToClient = options.onlyDependencies == true && isNamed(workload)
      return Startup.Step(
        pod: workload.name, services: isLeftToClient ? [] : workload.services.map(\.name),
        dependencies: workload.dependencies.filter { names.contains($0.pod) }
      ) { restarts in
        guard let update = updatesByPod[workload.name] else { return false }
        try await handover.prepare(update.name) { giver, work in _ = try await exclusively(giver, work) }
        let hasChanged = try await exclusively(update) { try await update.start(restarts: restarts) }
        run.report(V1.ComposeRunEvent(pod: workload.name))
        return hasChanged ?? false
      }
    }
  }

  /// Runs `work` on a pod, unless a later run has taken that over.
  private func exclusively<Value>(_ update: PodUpdate, _ work: () async throws -> Value) async throws -> Value? {
    try await podLocks.with(V1.Pod.key(owner: run.owner, name: update.name)) {
      run.hasCeded(anyOf: update.services) ? nil : try await work()
    }
  }
}

extension Pod {
  /// A text that changes when the pod's containers are replaced.
  var revisionMark: String { "\(resource.metadata.uid)/\(revision)" }
}
