import Async
import BackupFormat
import ClusterAPI
import Control
import Gateway
import JSON
import Logging
import Model
import Net
import OperationsSchema
import Store

/// Starts the backups that are due or asked for, and writes their statuses. It runs on the leader.
actor BackupRunner {
  private let calls: BackupCalls
  private let gateway: Gateway
  private let loop: EventLoop
  private let state: String
  private let isRehearsal: Bool
  private let logger = Logger("backup")
  /// The history of each backup, by uid. It is ahead of the stored status while the store cannot be written.
  private var histories: [String: BackupHistory] = [:]
  private var running: [String: (run: BackupRun, task: Task<BackupHistory.Run, Never>)] = [:]
  private var lastReview: Task<Bool, Never>?
  private var isStopped = false
  private let reviews = WorkQueue<Never>()

  init(_ calls: BackupCalls, _ gateway: Gateway, loop: EventLoop, state: String, isRehearsal: Bool) {
    self.state = state
    self.isRehearsal = isRehearsal
    self.calls = calls
    self.gateway = gateway
    self.loop = loop
  }

  /// Reviews the backups until the task is cancelled, and then interrupts the runs in progress and waits for them.
  func run() async {
    async let following: Void = wakeOnSpecChanges()
    await reviews.run { _ in await review() ? .seconds(5) : nil }
    isStopped = true
    for (run, _) in running.values { run.end(.interrupted) }
    for (_, task) in running.values { _ = await task.value }
    await following
  }

  private func wakeOnSpecChanges() async {
    await gateway.store.follow(ChangeFilter(kind: BackupSpec.kind), logger: logger) {
      reviews.wake()
    } take: { changes in
      if changes.contains(where: { $0.resource.observedGeneration != $0.resource.metadata.generation }) {
        reviews.wake()
      }
    }
  }

  /// Starts the backups that are due and updates all statuses. Reviews run one at a time, so that an older status
  /// cannot overwrite a newer one.
  ///
  /// - Returns: `false` if there are no backups.
  @discardableResult
  private func review() async -> Bool {
    let task = Task { [lastReview] in
      _ = await lastReview?.value
      guard let backups = try? await gateway.store.all(kind: BackupSpec.kind) else { return true }
      let restored = restoredRun(among: backups)
      for backup in backups {
        do { try await review(backup, restored: restored) } catch {
          logger.warning("cannot update a backup", ["resource": .init(backup.key), "error": .string(error.message)])
        }
      }
      return !backups.isEmpty
    }
    lastReview = task
    return await task.value
  }

  /// Returns the backup from which this host was restored, while the store still says that it is running.
  private func restoredRun(among backups: [Resource]) -> RestoredRun? {
    guard let restored = RestoredRun(in: state) else { return nil }
    let isPending = backups.contains { backup in
      // Version 0.2.0 did not record since when a backup was running.
      let id = V1.Backup.Status(backup.status).runningSince.map(Snapshot.Run.id) ?? restored.id
      return backup.metadata.uid == restored.plan && backup.phase == "Running" && id == restored.id
    }
    if !isPending { try? RestoredRun.remove(in: state) }
    return isPending ? restored : nil
  }

  /// Starts a backup's run if one is due, cleans up after an interrupted one, and updates the status. For a backup that
  /// is being deleted, it ends the run and then removes the finalizer.
  private func review(_ backup: Resource, restored: RestoredRun?) async throws {
    let uid = backup.metadata.uid
    if histories[uid] == nil {
      guard !isStopped else { return }
      histories[uid] = BackupHistory(status: backup.status)
      if backup.phase == "Running" { try resume(backup, restored: restored) }
    }
    guard !backup.isDeleting else {
      if let run = running[uid]?.run { return run.end(.interrupted) }
      try await gateway.store.removeFinalizer(backup.key, KindDefinition.nodeFinalizer, uid: uid)
      histories[uid] = nil
      return
    }
    let spec = try BackupSpec(backup.spec)
    var history = histories[uid] ?? BackupHistory(status: backup.status)
    let now = Timestamp.now()
    let isDue = history.nextRun(spec, of: backup, at: now).map { $0 <= now } ?? false
    if isDue, running[uid] == nil, !isStopped, !isRehearsal { try start(backup) { _ in } }
    let run = running[uid]?.run
    if let run { history.repositories.formUnion(run.repositories.withLock { $0 }) }
    let activity = run.map { BackupHistory.Activity(startedAt: $0.startedAt, text: $0.progress.text) }
    let status =
      isRehearsal ? history.rehearsalStatus(of: backup) : history.status(spec, of: backup, activity: activity, at: now)
    histories[uid] = history
    if status != backup.status { try await gateway.store.updateStatus(backup.key, uid: uid, status: status) }
  }

  /// Finishes a run that the store knows but this daemon has not begun.
  private func resume(_ backup: Resource, restored: RestoredRun?) throws {
    let uid = backup.metadata.uid
    let ownRun = restored?.plan == uid ? restored : nil
    let recordedStart = V1.Backup.Status(backup.status).runningSince
    let startedAt = recordedStart ?? ownRun.flatMap { Snapshot.Run(number: 0, id: $0.id).startedAt } ?? .now()
    guard !isRehearsal else {
      guard let ownRun else { return }
      histories[uid]?.note(
        .init(startedAt: startedAt, finishedAt: startedAt, problems: ownRun.problems, warnings: ownRun.warnings))
      return
    }
    let run = try makeRun(of: backup, startedAt: startedAt, isCleaningUp: true) { _ in }
    // Nobody knows how another Backup ended that was running while the restored one was made.
    track(run, of: backup, isRecorded: restored == nil || ownRun != nil) { await run.cleanUp(restored: ownRun) }
  }

  /// Starts a run, which continues even if the caller disconnects.
  @discardableResult
  func start(_ backup: Resource, acceptingMissing: Bool = false, _ report: @escaping NodeCall.ProgressHandler) throws
    -> Task<BackupHistory.Run, Never>
  {
    let uid = backup.metadata.uid
    guard !isStopped else { throw APIError(.unavailable, "the daemon is stopping") }
    guard !isRehearsal else {
      throw APIError(.failedPrecondition, "this host is rehearsing a restore, and makes no backups")
    }
    guard !backup.isDeleting else { throw APIError(.conflict, "it is being deleted") }
    guard running[uid] == nil else {
      let name = backup.metadata.name
      throw APIError(.conflict, "it is already running; see aether get backup \(name), or aether backup cancel \(name)")
    }
    histories[uid] = histories[uid] ?? BackupHistory(status: backup.status)
    let run = try makeRun(of: backup, startedAt: .now(), isCleaningUp: false, report)
    return track(run, of: backup, isRecorded: true) {
      // The status must say `Running` before any hook starts.
      await self.review()
      return await run.perform(acceptingMissing: acceptingMissing)
    }
  }

  /// Starts a run that a user has asked for, after the cleanup of an earlier daemon's run.
  func startOnRequest(_ backup: Resource, acceptingMissing: Bool, _ report: @escaping NodeCall.ProgressHandler)
    async throws -> Task<
      BackupHistory.Run, Never
    >
  {
    if histories[backup.metadata.uid] == nil { await review() }
    if let (run, task) = running[backup.metadata.uid], run.isCleaningUp { _ = await task.value }
    return try start(backup, acceptingMissing: acceptingMissing, report)
  }

  /// Cancels the run in progress, and returns it once its `after` hooks have run.
  func cancel(_ backup: Resource, by user: String) async throws -> BackupHistory.Run {
    guard let (run, task) = running[backup.metadata.uid] else {
      throw APIError(.failedPrecondition, "backup \(backup.metadata.name) is not running")
    }
    run.end(.cancelled(user: user))
    return await task.value
  }

  private func makeRun(
    of backup: Resource, startedAt: Timestamp, isCleaningUp: Bool, _ report: @escaping NodeCall.ProgressHandler
  ) throws
    -> BackupRun
  {
    try BackupRun(
      of: backup, startedAt: startedAt, isCleaningUp: isCleaningUp,
      repositories: histories[backup.metadata.uid]?.repositories ?? [], calls, gateway,
      loop: loop, report: report)
  }

  /// Carries out a run in a task of its own, and then adds it to the backup's history.
  @discardableResult
  private func track(
    _ run: BackupRun, of backup: Resource, isRecorded: Bool, _ work: @escaping @Sendable () async -> BackupHistory.Run
  ) -> Task<BackupHistory.Run, Never> {
    let uid = backup.metadata.uid
    let task = Task {
      let outcome = await work()
      running[uid] = nil
      histories[uid]?.repositories.formUnion(run.repositories.withLock { $0 })
      // A run that was interrupted by the daemon's shutdown is not recorded, so it is still due.
      if isRecorded, !run.wasInterrupted || run.isCleaningUp {
        histories[uid]?.note(outcome)
        logger.log(
          outcome.problems.isEmpty ? .info : .error, outcome.problems.first ?? "completed",
          ["resource": .init(backup.key), "id": .string(outcome.id)])
      }
      await review()
      return outcome
    }
    running[uid] = (run, task)
    return task
  }
}
