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
import Synchronization

/// Starts the backups that are due or asked for, and writes their statuses. It runs on the leader.
actor BackupRunner {
  /// The latest progress message of a run.
  private final class Activity: Sendable { let text = Mutex("starting") }

  private let calls: BackupCalls
  private let gateway: Gateway
  private let loop: EventLoop
  private let logger = Logger("backup")
  /// The history of each backup, by uid. It is ahead of the stored status while the store cannot be written.
  private var histories: [String: BackupHistory] = [:]
  private var running: [String: (task: Task<BackupHistory.Run, Never>, activity: Activity)] = [:]
  private var lastReview: Task<Bool, Never>?
  private var isStopped = false
  private let reviews = WorkQueue<Never>()

  init(_ calls: BackupCalls, _ gateway: Gateway, loop: EventLoop) {
    self.calls = calls
    self.gateway = gateway
    self.loop = loop
  }

  /// Reviews the backups until the task is cancelled, and then cancels the runs in progress and waits for them.
  func run() async {
    async let following: Void = wakeOnSpecChanges()
    await reviews.run { _ in await review() ? .seconds(5) : nil }
    isStopped = true
    for (task, _) in running.values { task.cancel() }
    for (task, _) in running.values { _ = await task.value }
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
      for backup in backups {
        do { try await review(backup) } catch {
          logger.warning("cannot update a backup", ["resource": .init(backup.key), "error": .string(error.message)])
        }
      }
      return !backups.isEmpty
    }
    lastReview = task
    return await task.value
  }

  /// Starts a backup's run if one is due, cleans up after an interrupted one, and updates the status. For a backup that
  /// is being deleted, it cancels the run and removes the finalizer.
  private func review(_ backup: Resource) async throws {
    let uid = backup.metadata.uid
    guard !backup.isDeleting else {
      running[uid]?.task.cancel()
      histories[uid] = nil
      try await gateway.store.removeFinalizer(backup.key, KindDefinition.nodeFinalizer, uid: uid)
      return
    }
    let spec = try BackupSpec(backup.spec)
    // An earlier daemon was killed in this run, and a hook may have left a database locked.
    if histories[uid] == nil, backup.phase == "Running", !isStopped { try start(backup, isInterrupted: true) { _ in } }
    var history = histories[uid] ?? BackupHistory(status: backup.status)
    let now = Timestamp.now()
    if running[uid] == nil, !isStopped, let due = history.nextRun(spec, of: backup, at: now), due <= now {
      try start(backup) { _ in }
    }
    let status = history.status(spec, of: backup, activity: running[uid]?.activity.text.withLock { $0 }, at: now)
    histories[uid] = history
    if status != backup.status { try await gateway.store.updateStatus(backup.key, uid: uid, status: status) }
  }

  /// Starts a run, which continues even if the caller disconnects.
  ///
  /// - Parameter isInterrupted: Whether the run only cleans up after one during which the daemon was killed.
  @discardableResult
  func start(
    _ backup: Resource, isInterrupted: Bool = false, _ report: @escaping NodeCall.ProgressHandler
  ) throws -> Task<BackupHistory.Run, Never> {
    let uid = backup.metadata.uid
    guard !isStopped else { throw APIError(.unavailable, "the daemon is stopping") }
    guard running[uid] == nil else {
      throw APIError(.conflict, "it is already running; see aether get backup \(backup.metadata.name)")
    }
    let spec = try BackupSpec(backup.spec)
    let activity = Activity()
    histories[uid] = histories[uid] ?? BackupHistory(status: backup.status)
    let task = Task {
      let run = await perform(backup, spec, isInterrupted: isInterrupted) { text in
        activity.text.withLock { $0 = text }
        report(text)
      }
      running[uid] = nil
      // A run that was interrupted by the daemon's shutdown is not recorded, so it is still due.
      guard !Task.isCancelled else {
        await review()
        return run
      }
      histories[uid]?.note(run)
      logger.log(
        run.problems.isEmpty ? .info : .error, run.problems.first ?? "completed",
        ["resource": .init(backup.key), "id": .string(run.id)])
      await review()
      return run
    }
    running[uid] = (task, activity)
    return task
  }

  /// Runs the `before` hooks, backs up every node, and runs the `after` hooks.
  private func perform(
    _ backup: Resource, _ spec: BackupSpec, isInterrupted: Bool, _ report: @escaping NodeCall.ProgressHandler
  ) async -> BackupHistory.Run {
    var run = BackupHistory.Run(startedAt: .now(), finishedAt: .now())
    // An interrupted run only undoes what its hooks have begun.
    guard isInterrupted || gateway.access.isAdministered(backup.metadata.owner) else {
      run.problems = [
        "its owner \(backup.metadata.owner) is not an administrator in `aether user list`; declare it again as one"
      ]
      return run
    }
    // The status must say `Running` before any hook starts.
    await review()
    for hook in spec.hooks where !isInterrupted {
      report("running the hook in " + hook.target)
      do { try await hook.run(hook.before, of: backup, gateway, on: loop) } catch { run.problems.append(error.message) }
    }
    // After a failed hook the backup is still made, but no old backup is pruned.
    let failedHooks = run.problems
    do {
      if isInterrupted { throw APIError(.unavailable, "the daemon was killed during the backup") }
      // The leader comes last: a restored worker must not know more than its control plane.
      for (node, request) in try await calls.requests(for: backup, gateway) {
        let prefix = node.map { "node \($0): " } ?? ""
        let repository = prefix + spec.repository
        let creates = histories[backup.metadata.uid]?.repositories.contains(repository) != true
        do {
          let request = BackUpRequest(repository: request, run: run.id, creates: creates, problems: failedHooks)
          let result = V1.BackupRun(try await calls.backUp(request.json, on: node, gateway) { report(prefix + $0) })
          histories[backup.metadata.uid]?.repositories.insert(repository)
          run.problems += result.problems.filter { !run.problems.contains($0) }.map { prefix + $0 }
          run.warnings += result.warnings.map { prefix + $0 }
          run.addedBytes &+= result.addedBytes
          run.pauseMilliseconds = max(run.pauseMilliseconds, result.pauseMilliseconds)
        } catch { run.problems.append(prefix + error.message) }
      }
    } catch { run.problems.append(error.message) }
    for hook in spec.hooks.reversed() {
      // The hook gets a task of its own, so that it runs even if the backup is cancelled.
      do { try await Task { try await hook.run(hook.after, of: backup, gateway, on: loop) }.value } catch {
        run.problems.append(error.message)
      }
    }
    run.finishedAt = .now()
    return run
  }
}
