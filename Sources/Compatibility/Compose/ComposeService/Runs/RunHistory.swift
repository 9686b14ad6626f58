import ClusterAPI
import ComposeSchema
import ContainersSchema
import Gateway
import Model
import Store

/// Writes what one run does to the revisions of its project. Each step is one write, so a resumed run knows where it was.
struct RunHistory: Sendable {
  let run: Run
  let api: CallersAPI
  let records: ProjectRecords

  private var gateway: Gateway { records.gateway }

  /// Returns the run's plan as it is stored now.
  func plan() async throws -> V1.ProjectPlan {
    try await records.find(run.key)?.status.runs.first { $0.id == run.record.id }?.plan ?? run.plan
  }

  func revision(_ number: Int64?) async throws -> V1.ProjectRevision {
    guard let revision = try await records.find(run.key)?.status[revision: number] else {
      throw APIError(.conflict, "later updates have pushed revision \(number ?? 0) out of the history")
    }
    return revision
  }

  func snapshot(of revision: V1.ProjectRevision) async throws -> Snapshot {
    let stored = revision.snapshot ?? .empty
    guard let json = try await records.vault.document(in: stored.secrets, digest: stored.digest, of: run.key) else {
      throw APIError(.failedPrecondition, "the secrets that held revision \(revision.revision) have been deleted")
    }
    return try await Gateway.compute { try Snapshot(json) }
  }

  /// Returns the pods and cells that the project has now.
  func members() async throws -> [Resource] {
    try await gateway.store.members(V1.Pod.kind, of: run.project, owner: run.owner)
      + gateway.store.members(V1.Cell.kind, of: run.project, owner: run.owner)
  }

  /// Returns the service that saves data, and the run's author as its caller.
  func dataSaver() throws -> (saver: any DataSaver, caller: Caller) {
    guard let saver = gateway.service((any DataSaver).self) else {
      throw APIError(.unimplemented, "this daemon cannot save data")
    }
    return (saver, try gateway.caller(run.author(gateway.access), actingFor: run.owner))
  }

  // MARK: Beginning a revision

  /// Ends the present revision, saving its data if that was asked for, and begins that of an `up`.
  ///
  /// - Parameter pods: The pods as the run will declare them.
  func beginUpdate(to pods: [Resource]) async throws {
    let data = run.options.saveData == true ? try await saveData(alsoOf: pods) : nil
    try await change { project in
      let isNeeded = data != nil || run.options.rollback == true
      let earlier = try await takeSnapshot(of: &project, evenIfFailed: isNeeded)
      if let data { project.status[revision: earlier]?.data = data }
      let number = project.status.addRevision(
        cause: run.record.action, author: run.record.author, sources: project.spec.sources)
      project.status[revision: number]?.run = run.record.id
      project.status.changePlan(of: run.record.id) {
        $0.revision = number
        $0.earlierRevision = earlier
      }
    }
  }

  /// Ends the present revision, and begins one with the files of an earlier one.
  func beginUndo(to target: V1.ProjectRevision) async throws {
    try await change { project in
      _ = try await takeSnapshot(of: &project, evenIfFailed: false)
      beginReturn(of: &project, to: target, cause: "undo")
      // The commit that is undone counts as rejected, so that the next fetch does not deploy it again.
      guard var git = project.status.git else { return }
      git.rejectedCommit = git.rejectedCommit ?? git.commit
      git.commit = target.commit
      project.status.git = git
    }
  }

  /// Marks the run's revision as failed, and begins one with the files of the revision before it.
  func beginRollback(after failure: V1.ComposeFailure) async throws {
    let plan = try await plan()
    let target = try await revision(plan.earlierRevision)
    let images = try await records.images(of: run.project, owner: run.owner)
    try await change { project in
      project.status[revision: plan.revision]?.images = images
      project.status.endRevision(of: run.record.id, hasSucceeded: false)
      beginReturn(of: &project, to: target, cause: "rollback")
      // Further lines are from a service's log, which not everybody who sees the project may read.
      let firstLine = String(failure.message.prefix { $0 != "\n" }.prefix(1000))
      project.status.changePlan(of: run.record.id) { $0.failure = .init(code: failure.code, message: firstLine) }
    }
  }

  private func beginReturn(of project: inout Typed<V1.Project>, to target: V1.ProjectRevision, cause: String) {
    project.spec.sources = target.storedSources
    let number = project.status.addRevision(
      cause: "\(cause) to \(target.revision)", author: run.record.author, sources: target.storedSources,
      keeping: target.revision)
    project.status[revision: number]?.restores = target.revision
    project.status[revision: number]?.commit = target.commit
    project.status.changePlan(of: run.record.id) { $0.revision = number }
  }

  /// Takes the snapshot with which the project goes to the trash. Without room for it, the project is removed anyway.
  func prepareTrash() async throws {
    do {
      try await change { project in
        let earlier = try await takeSnapshot(of: &project, evenIfFailed: true)
        project.status.changePlan(of: run.record.id) { $0.earlierRevision = earlier }
      }
    } catch {
      try Task.checkCancellation()
      api.warn("the project does not go to the trash as a whole: \(APIError(wrapping: error).message)")
    }
  }

  /// Stores the project's resources with its present revision, and returns the number of that. It returns `nil` if
  /// there is nothing to return to.
  private func takeSnapshot(of project: inout Typed<V1.Project>, evenIfFailed: Bool) async throws -> Int64? {
    guard evenIfFailed || project.status.history.last?.outcome == .complete,
      try await !records.pods(of: run.project, owner: run.owner).isEmpty
    else { return nil }
    let snapshot = try await Snapshot(of: run.project, owner: run.owner, in: gateway.store)
    if project.status.history.isEmpty { project.recordExistingRevision() }
    let number = project.status.history.last?.revision
    let stored = try await records.vault.save({ snapshot.json }, of: run.key, by: nil)
    project.status[revision: number]?.snapshot = stored
    if project.status[revision: number]?.images.isEmpty == true {
      let images = try await records.images(of: run.project, owner: run.owner)
      project.status[revision: number]?.images = images
    }
    return number
  }

  private func saveData(alsoOf pods: [Resource]) async throws -> V1.ProjectData? {
    let members = try await members()
    guard !members.isEmpty else {
      throw APIError(.failedPrecondition, "the project has no services to return to; leave out --save-data")
    }
    let (saver, caller) = try dataSaver()
    let copies: [SavedData]
    do {
      copies = try await saver.saveData(of: members + pods, except: run.options.except, gateway, by: caller) {
        [run] text in
        run.log.update { $0.activity = text }
      }
    } catch let error as APIError where error.code != .invalid {
      throw APIError(
        error.code,
        "nothing was updated, since the data cannot be saved: \(error.message); --except leaves out a volume or a mounted path"
      )
    }
    api.report(
      copies.isEmpty
        ? "the services write to no volume or host path" : "saved " + copies.map(\.title).joined(separator: ", "))
    let files = try await records.find(run.key)?.spec.sources.flatMap(\.files) ?? []
    for copy in copies where files.contains(where: { $0.lies(in: copy.name) }) {
      api.warn("\(copy.name) holds the Compose file, so returning to this data also takes back your own changes there")
    }
    return V1.ProjectData(
      savedAt: .now(), copies: copies.map { .init(id: $0.id, kind: $0.kind, name: $0.name, node: $0.node) })
  }

  // MARK: Later steps

  /// Gives the project the files of its present revision again, after a run that has changed nothing else.
  func restoreSources() async throws {
    try await change { project in
      if let present = project.status.history.last { project.spec.sources = present.storedSources }
    }
  }

  /// Marks the revision of a rollback as complete, although its run fails.
  func completeRevision() async throws {
    try await change { $0.status.endRevision(of: run.record.id, hasSucceeded: true) }
  }

  /// Takes a copy off the saved data of a revision, since it is in use now.
  func noteRestored(_ id: String, of number: Int64) async throws {
    try await change { project in
      let rest = project.status[revision: number]?.data?.copies.filter { $0.id != id } ?? []
      project.status[revision: number]?.data?.copies = rest
      if rest.isEmpty { project.status[revision: number]?.data = nil }
    }
  }

  private func change(_ edit: (inout Typed<V1.Project>) async throws -> Void) async throws {
    try await records.change(run.project, owner: run.owner, edit)
  }
}
