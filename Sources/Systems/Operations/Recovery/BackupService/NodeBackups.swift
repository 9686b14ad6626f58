import BackupFormat
import ClusterAPI
import Control
import Gateway
import JSON
import Model
import System

/// Makes and verifies this node's backups when the leader asks for it.
struct NodeBackups: Sendable {
  /// How long the verification and the pruning after a backup wait for other users of the repository. The backup is
  /// complete by then, and the next one tries again.
  private static let maintenanceLockTimeout = Duration.seconds(20)

  let layout: StateLayout
  let locks: NamedLocks

  /// Makes a backup, verifies the repository and prunes old backups.
  func backUp(_ request: BackUpRequest, _ report: @escaping NodeCall.ProgressHandler) async throws -> BackUpResult {
    try requireOriginal()
    let repository = try NodeRepository(request.repository, layout, locks, report: report)
    return try await repository.exclusively(for: .writing) { try await backUp(request, to: repository, report) }
  }

  /// Checks the repository, reading all of its data.
  func verify(_ request: RepositoryRequest, _ report: @escaping NodeCall.ProgressHandler) async throws {
    try requireOriginal()
    let repository = try NodeRepository(request, layout, locks, report: report)
    try await repository.exclusively(for: .writing) {
      _ = try await repository.openForWriting(creates: false)
      try await RepositoryMaintenance(repository, lockTimeout: nil, report: report).verify(percent: 100)
    }
  }

  /// Replaces the previous password of a repository, unless that has been done before.
  func changePassword(_ request: PasswordRequest, _ report: @escaping NodeCall.ProgressHandler) async throws {
    try requireOriginal()
    let repository = try NodeRepository(request.repository, layout, locks, report: report)
    try await repository.exclusively(for: .writing) { try await repository.changePassword(from: request.previous) }
  }

  private func requireOriginal() throws {
    guard layout.context.isRehearsal else { return }
    throw APIError(.failedPrecondition, "this host is rehearsing a restore, and does not write to the repository")
  }

  private func backUp(
    _ request: BackUpRequest, to repository: NodeRepository, _ report: @escaping NodeCall.ProgressHandler
  ) async throws -> BackUpResult {
    let spec = try BackupSpec(request.repository.spec)
    let plan = request.repository.plan
    guard DiskSpace(at: layout.state)?.isFull != true else {
      throw APIError(
        .failedPrecondition, "the disk of the state directory is full, and a backup needs room for its copies")
    }
    report("opening the repository")
    let installation = try await repository.installation()
    let usedMarker = try repository.markerPath("used-by-" + plan)
    let snapshots = try await repository.openForWriting(creates: request.creates && !Files.exists(usedMarker))
    if !Files.exists(usedMarker) { try Files.replace(usedMarker, with: [], durable: false) }
    let run = Snapshot.Run(number: (snapshots.last?.run.number ?? 0) + 1, id: request.run)
    // The backups of an earlier node with this name may be all that is left of its data, so they never expire.
    let earlier = snapshots.filter { $0.plan == plan && $0.host == repository.host && $0.installation == installation }
    let lastComplete = earlier.last { $0.role == .complete }?.run
    let previous = earlier.filter { $0.run == lastComplete }
    let hostPaths = try await selectHostPaths(request, spec, repository)
    let maintenance = RepositoryMaintenance(repository, lockTimeout: Self.maintenanceLockTimeout, report: report)
    var capture = Capture(
      layout, repository, pauseLimit: spec.pauseLimit,
      arguments: {
        ["--host=" + repository.host, "--tag=" + Snapshot.tags(plan: plan, installation: installation, run: run, $0)]
      },
      onProgress: report)
    do {
      try await capture.run(hostPaths, previous: previous, problems: request.problems)
    } catch {
      // Prune anyway, so that a smaller `keep` makes room for the next attempt. The first error is the one to report.
      if (error as? APIError)?.cause == .diskFull, let lastComplete, try !maintenance.isDamaged {
        let older = earlier.filter { $0.run <= lastComplete }
        try? await maintenance.prune(older, latest: nil, spec.retention, layout.context.clock)
      }
      throw error
    }
    var result = BackUpResult(
      problems: capture.manifest.problems, warnings: capture.manifest.warnings, leftOut: hostPaths.leftOut,
      missingInclusions: hostPaths.missingInclusions, addedBytes: capture.addedBytes,
      pauseMilliseconds: Int64(capture.longestPause / .milliseconds(1)))
    do {
      try await maintenance.verify(percent: spec.verifiedPercent)
      // Old backups may have what this one lacks.
      if result.problems.isEmpty, !request.keepsOldBackups {
        try await maintenance.prune(earlier, latest: run, spec.retention, layout.context.clock)
      }
    } catch let error as APIError where error.cause == .locked {
      let postponed = "checking the repository and removing old backups is left to the next backup, since the "
      let text = postponed + Restic.lockHolder(in: error.message)
      // Damage that is known does not go away because it cannot be checked.
      if try maintenance.isDamaged {
        result.problems.append("an earlier check has found damage; " + text)
      } else {
        result.warnings.append(text)
      }
    } catch {
      result.problems.append(error.message)
    }
    if snapshots.hasNamesake(after: installation, of: repository.host) {
      result.warnings.append(
        "another host named \(repository.host) also writes to this repository; rename one, or give each a repository")
    }
    if repository.sharesDiskWithState { result.warnings.append("the repository is on the same disk as the state") }
    return result
  }

  /// Selects the host paths, and records them for the next run.
  private func selectHostPaths(_ request: BackUpRequest, _ spec: BackupSpec, _ repository: NodeRepository) async throws
    -> HostPathSelection
  {
    let plan = request.repository.plan
    let recorded = try EarlierHostPaths(of: plan, repository)
    let selection = try await Cancellation.onThread { _ in
      let earlier = request.acceptsMissing ? recorded.withoutMissing() : recorded
      // On a worker, the Backup's repository is the folder around its own.
      let repositories = [repository.restic.localFolder, RepositoryLocation(spec.repository)?.localFolder]
      let reserved = try layout.ownFolders() + repositories.compactMap(\.self).map(Files.resolved)
      return try HostPathSelection(
        mounted: request.hostPaths, spec, reserved: reserved, earlier: earlier, layout.context.userFolders)
    }
    if selection.record != recorded { try selection.record.save(of: plan, repository) }
    return selection
  }
}
