import Async
import BackupFormat
import ClusterAPI
import ClusterSchema
import Gateway
import Model
import Net
import Store
import Synchronization

/// One run of a Backup: its `before` hooks, the backup of every node, and its `after` hooks. It runs on the leader.
final class BackupRun: Sendable {
  /// Why the hooks and nodes that remain are not waited for.
  enum Ending: Sendable, Equatable {
    case finished
    case cancelled(user: String)
    /// The daemon is stopping, or the Backup is being deleted.
    case interrupted
  }

  /// How long cancelled work gets to end. After that the `after` hooks run anyway, since a dead disk may block forever.
  private static let stoppingTime = Duration.seconds(15)
  /// How long an `after` hook waits for a workload that is restarting.
  private static let restartTime = Duration.seconds(10)
  /// How long an `after` hook waits for its workload once the daemon has started.
  private static let bootTime = Duration.seconds(120)

  let startedAt: Timestamp
  /// Whether an earlier daemon has begun the run, so that only ``cleanUp(restored:)`` is left.
  let isCleaningUp: Bool
  let progress: RunProgress
  private let backup: Resource
  private let spec: BackupSpec
  private let calls: BackupCalls
  private let gateway: Gateway
  private let loop: EventLoop
  private let ending = Monitor<Ending?>(nil)
  private let outcome: Mutex<BackupHistory.Run>
  /// The indices of the hooks whose workloads are stopped. Neither of their commands runs.
  private let skippedHooks = Mutex<Set<Int>>([])
  /// The entries of ``BackupHistory/repositories``, including those that this run has added.
  let repositories: Mutex<Set<String>>

  init(
    of backup: Resource, startedAt: Timestamp, isCleaningUp: Bool, repositories: Set<String>, _ calls: BackupCalls,
    _ gateway: Gateway,
    loop: EventLoop, report: @escaping NodeCall.ProgressHandler
  ) throws {
    self.backup = backup
    self.startedAt = startedAt
    self.isCleaningUp = isCleaningUp
    self.calls = calls
    self.gateway = gateway
    self.loop = loop
    self.repositories = Mutex(repositories)
    spec = try BackupSpec(backup.spec)
    progress = RunProgress(report)
    outcome = Mutex(BackupHistory.Run(startedAt: startedAt, finishedAt: startedAt))
  }

  var wasInterrupted: Bool { ending.value == .interrupted }

  /// Ends the run early, unless it is already past its backups. The `after` hooks still run.
  func end(_ reason: Ending) { ending.update { $0 = $0 ?? reason } }

  /// Carries out the run, and returns how it went.
  ///
  /// - Parameter acceptingMissing: Whether to give up host paths and disks that only earlier backups have.
  func perform(acceptingMissing: Bool) async -> BackupHistory.Run {
    guard gateway.access.isAdministered(backup.metadata.owner) else {
      note("its owner \(backup.metadata.owner) is not an administrator in `aether user list`; declare it again as one")
      return finish()
    }
    let hasStopped = Monitor(false)
    let startedHooks = Monitor<Set<Int>>([])
    let work = Task {
      await runBeforeHooks(noting: startedHooks)
      await backUpNodes(acceptingMissing: acceptingMissing)
      hasStopped.update { $0 = true }
      if !Task.isCancelled { end(.finished) }
    }
    _ = await ending.wait(atMost: spec.timeout) { $0 != nil }
    if ending.value != .finished {
      noteEarlyEnding()
      work.cancel()
      _ = await hasStopped.wait(atMost: Self.stoppingTime) { $0 }
    }
    let failures = await runAfterHooks { startedHooks.value.contains($0) ? Self.restartTime : .zero }
    for failure in failures { note(failure) }
    return finish()
  }

  /// Runs only the `after` hooks of a run that an earlier daemon has begun, since a database may still be locked.
  ///
  /// - Parameter restored: How the run ended, if the state comes from its backup. Otherwise the daemon was killed.
  func cleanUp(restored: RestoredRun?) async -> BackupHistory.Run {
    let failures = await runAfterHooks { _ in Self.bootTime }
    outcome.withLock { run in
      run.problems = restored?.problems ?? ["the daemon was killed during the backup"] + failures
      run.warnings = restored.map { failures + $0.warnings } ?? []
    }
    return finish()
  }

  private func note(_ problem: String) { outcome.withLock { $0.problems.appendIfNew(problem) } }

  private func warn(_ warning: String) { outcome.withLock { $0.warnings.appendIfNew(warning) } }

  private func finish() -> BackupHistory.Run {
    var run = outcome.withLock { $0 }
    run.finishedAt = .now()
    return run
  }

  private func noteEarlyEnding() {
    var problem = "it did not finish within spec.timeout, \(spec.timeout) (\(progress.text))"
    if case .cancelled(let user) = ending.value {
      problem = "it was cancelled by \(user) (\(progress.text))"
      outcome.withLock { $0.isCancelled = true }
    } else if wasInterrupted {
      problem = "it was interrupted"
    }
    outcome.withLock { $0.problems.insert(problem, at: 0) }
  }

  // MARK: Hooks

  /// - Parameter succeeded: Gets the index of each hook whose workload was there.
  private func runBeforeHooks(noting succeeded: Monitor<Set<Int>>) async {
    for (index, hook) in spec.hooks.enumerated() where !Task.isCancelled {
      progress.note("running the hook in " + hook.target)
      do {
        guard try await !hook.isWorkloadStopped(of: backup, gateway) else {
          skippedHooks.withLock { _ = $0.insert(index) }
          warn("the hook in \(hook.target) was skipped, since that is stopped; no old backups are removed meanwhile")
          continue
        }
        try await hook.run(hook.before, of: backup, gateway, on: loop)
        succeeded.update { _ = $0.insert(index) }
      } catch {
        if !Task.isCancelled { note(error.message) }
      }
    }
  }

  /// Runs the `after` hooks in reverse order, and returns their errors.
  ///
  /// - Parameter startupTime: Returns how long the hook with an index waits for its workload.
  private func runAfterHooks(waiting startupTime: (Int) -> Duration) async -> [String] {
    var failures: [String] = []
    let skipped = skippedHooks.withLock { $0 }
    for (index, hook) in spec.hooks.enumerated().reversed() where !hook.after.isEmpty && !skipped.contains(index) {
      progress.note("running the hook after the backup in " + hook.target)
      let deadline = ContinuousClock.now + startupTime(index)
      let keepsWaiting: @Sendable () -> Bool = { [self] in .now < deadline && !wasInterrupted }
      do { try await hook.run(hook.after, of: backup, waitingWhile: keepsWaiting, gateway, on: loop) } catch {
        failures.append(error.message)
      }
    }
    return failures
  }

  // MARK: Nodes

  private func backUpNodes(acceptingMissing: Bool) async {
    // After a failed hook the backup is still made, but no old backup is pruned.
    let failedHooks = outcome.withLock { $0.problems }
    // Only the old backups have what a skipped hook writes, such as a dump.
    let hasSkippedHooks = skippedHooks.withLock { !$0.isEmpty }
    do {
      try Task.checkCancellation()
      let inventory = try await HostPathInventory(gateway)
      var missingEverywhere = Set(spec.included)
      let sources = try await BackupSources(of: backup, gateway)
      try await changePasswords(of: sources)
      // The leader comes last: a restored worker must not know more than its control plane.
      for source in sources.members {
        try Task.checkCancellation()
        guard !spec.excludedNodes.contains(source.node ?? "") else { continue }
        guard source.presence != .drained else {
          progress.note(source.prefix + "skipped, since it is drained")
          continue
        }
        let entry = BackupHistory.entry(for: spec.repository, of: source.node)
        let request = BackUpRequest(
          repository: source.request, run: Snapshot.Run.id(startingAt: startedAt),
          creates: repositories.withLock { !$0.contains(entry) }, problems: failedHooks,
          hostPaths: inventory.paths(on: source.node), acceptsMissing: acceptingMissing,
          keepsOldBackups: hasSkippedHooks)
        let result = await backUp(source, request)
        if result != nil { repositories.withLock { _ = $0.insert(entry) } }
        missingEverywhere.formIntersection(result?.missingInclusions ?? [])
      }
      for path in missingEverywhere.sorted() { note("\(path) of spec.include does not exist") }
      try await noteDataWithoutDaemon()
      for node in spec.excludedNodes where try await gateway.store.find(NodeRecord.key(node)) == nil {
        warn("node/\(node) of spec.exclude is not a node of the cluster")
      }
    } catch {
      if !Task.isCancelled { note(error.message) }
    }
  }

  /// Gives every repository the present password, if the secret has a previous one. That includes the repositories of
  /// nodes that are not backed up any more, since nobody would know their password otherwise.
  private func changePasswords(of sources: BackupSources) async throws {
    var isComplete = true
    for source in sources.all {
      guard let previous = source.previousPassword else { return }
      progress.note(source.prefix + "changing the password")
      let request = PasswordRequest(repository: source.reader.request, previous: previous)
      do {
        try await calls.changePassword(request.json, on: source.reader.node, gateway) { [progress] in
          progress.note(source.prefix + $0)
        }
      } catch {
        try Task.checkCancellation()
        let entry = BackupHistory.entry(for: spec.repository, of: source.node)
        let isExpected = source.presence != .removed && repositories.withLock { $0.contains(entry) }
        if (error as? APIError)?.cause == .neverCreated, !isExpected { continue }
        isComplete = false
        warn(source.prefix + "the password was not changed: " + error.message)
      }
    }
    guard isComplete else { return }
    let name = BackupSources.previousPasswordName
    warn("all repositories have the new password; remove \(name) from secret \(spec.secret)")
  }

  /// Backs up one node and adds its result to the run. Returns `nil` if that fails.
  private func backUp(_ source: BackupSource, _ request: BackUpRequest) async -> BackUpResult? {
    var result: BackUpResult
    do {
      result = try BackUpResult(
        await calls.backUp(request.json, on: source.node, gateway) { [progress] in progress.note(source.prefix + $0) })
    } catch {
      var problem = source.prefix + error.message
      if (error as? APIError)?.isWrongPassword == true {
        problem += "; to change the password, add the old one to the secret as \(BackupSources.previousPasswordName)"
      }
      if !Task.isCancelled { note(problem) }
      return nil
    }
    if result.leftOut == nil {
      let paths = request.hostPaths.filter(\.isPlaced).map(\.path) + spec.included
      let leftOut = Set(paths.filter { !spec.excludedPaths.contains(where: $0.lies) }).sorted()
      result.leftOut = leftOut
      if !leftOut.isEmpty {
        result.warnings.insert(
          "not in the backup until the node is upgraded: " + leftOut.joined(separator: ", "), at: 0)
      }
    }
    outcome.withLock { [result] run in
      run.problems += result.problems.filter { !request.problems.contains($0) }.map { source.prefix + $0 }
      // The status shows the first warning, which should be one about data that is left out.
      let position = result.leftOut?.isEmpty == false && run.leftOut.isEmpty ? 0 : run.warnings.count
      run.warnings.insert(contentsOf: result.warnings.map { source.prefix + $0 }, at: position)
      run.leftOut += (result.leftOut ?? []).map { source.prefix + $0 }
      run.addedBytes &+= result.addedBytes
      run.pauseMilliseconds = max(run.pauseMilliseconds, result.pauseMilliseconds)
    }
    return result
  }

  /// Names the data on nodes without a daemon, such as Kubernetes, which no backup reaches.
  private func noteDataWithoutDaemon() async throws {
    guard gateway.membership.node != nil else { return }
    let daemons = try await gateway.daemons().compactMap(\.name)
    for node in try await gateway.store.all(V1.Node.self, owner: NodeRecord.owner).filter({ !$0.isDeleting }) {
      let name = node.metadata.name
      guard !daemons.contains(name), !spec.excludedNodes.contains(name) else { continue }
      let data = try await gateway.data(on: name)
      guard !data.isEmpty else { continue }
      let warning =
        "node \(name): not in the backup, since the node has no daemon: \(data.map(\.key).summary(naming: 10)); "
        + "add node/\(name) to spec.exclude"
      outcome.withLock { run in
        run.warnings.insert(warning, at: 0)
        run.leftOut += data.map { "node \(name): \($0.title)" }
      }
    }
  }
}
