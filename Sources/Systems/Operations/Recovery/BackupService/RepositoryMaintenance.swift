import BackupFormat
import Clocks
import Model
import System

/// Verifies a repository, and removes the backups that it need not keep. Both need restic's exclusive lock.
struct RepositoryMaintenance: Sendable {
  /// Parts of restic's errors that show that a check has not begun, and so has found no damage.
  private static let openingFailures = ["unable to open", "unable to create lock", "wrong password"]

  private let repository: NodeRepository
  private var restic: Restic
  private let report: Restic.ProgressHandler

  /// - Parameter lockTimeout: How long to wait while others use the repository, or `nil` to wait until cancelled.
  init(_ repository: NodeRepository, lockTimeout: Duration?, report: @escaping Restic.ProgressHandler) {
    self.repository = repository
    self.report = report
    restic = repository.restic
    restic.lockTimeout = lockTimeout
  }

  /// Whether a check has found damage, and none has passed since.
  var isDamaged: Bool { get throws { Files.exists(try repository.markerPath("unverified")) } }

  /// Checks the repository and a sample of its data. After damage was found all data is read until a check passes,
  /// since another sample would most likely miss it.
  func verify(percent: Int64) async throws {
    report("verifying the repository")
    let marker = try repository.markerPath("unverified")
    let percent = try isDamaged ? 100 : percent
    let sample = percent == 0 ? [] : [percent == 100 ? "--read-data" : "--read-data-subset=\(percent)%"]
    do {
      try await restic.run(["check"] + sample)
    } catch let error as APIError {
      let hasBegun = error.cause != .locked && !Self.openingFailures.contains(where: error.message.contains)
      if hasBegun { try Files.replace(marker, with: [], durable: true) }
      throw error
    }
    try Files.removeTree(marker)
  }

  /// Removes those of the earlier snapshots that belong to no backup that `retention` keeps.
  ///
  /// - Parameter latest: The complete backup that has just been made, if any.
  func prune(_ earlier: [Snapshot], latest: Snapshot.Run?, _ retention: Retention, _ clock: ObservedClock) async throws
  {
    report("removing old backups")
    let complete = earlier.filter { $0.role == .complete }.map(\.run) + [latest].compactMap(\.self)
    // A backup whose date cannot be read is not one that Aether has named, and stays.
    let dated = complete.compactMap { run in run.startedAt.map { (run: run, date: $0) } }
    let history = clock.snapshot
    // The dates are rounded down to seconds, which could lead out of the time since the clock was last set.
    let keptIndices = retention.kept(of: dated.map(\.date)) { history.age(of: $0 + .seconds(1)) }
    let kept = Set(keptIndices.map { dated[$0].run }).union(complete.filter { $0.startedAt == nil })
    guard !kept.isEmpty else { return }
    let old = earlier.filter { !kept.contains($0.run) }
    guard !old.isEmpty else { return }
    guard !repository.isBusy(.pruning) else {
      throw APIError(.unavailable, "repository is already locked by a restore", cause: .locked)
    }
    try await repository.exclusively(for: .pruning) {
      // Manifests go first, so that no backup is listed whose parts are gone.
      for hasManifest in [true, false] {
        let ids = old.filter { $0.hasManifest == hasManifest }.map(\.id)
        if !ids.isEmpty { try await restic.run(["forget"] + (hasManifest ? [] : ["--prune"]) + ids) }
      }
    }
  }
}
