import BackupFormat
import CommonSchema
import Control
import JSON
import Model
import OperationsSchema
import Schedules

/// The runs of a backup as its status records them, and the schedule and status that follow from them. It has no I/O or
/// clock.
struct BackupHistory: Sendable {
  struct Run: Sendable {
    var startedAt: Timestamp
    var finishedAt: Timestamp
    var addedBytes: Int64 = 0
    var pauseMilliseconds: Int64 = 0
    /// The errors of the run. The list is empty if the run succeeded.
    var problems: [String] = []
    var warnings: [String] = []

    /// The start time as an identifier, such as `20270131-020000`.
    var id: String {
      String(startedAt.description.prefix(19).filter { $0 != "-" && $0 != ":" }.replacing("T", with: "-"))
    }

    var status: V1.BackupRun {
      .init(
        id: id, startedAt: startedAt, finishedAt: finishedAt, addedBytes: addedBytes,
        pauseMilliseconds: pauseMilliseconds,
        problems: problems.prefix(20).map { String($0.prefix(2000)) },
        warnings: warnings.prefix(20).map { String($0.prefix(2000)) })
    }

    var json: JSON { status.json }
  }

  private static let retryDelay = Duration.seconds(3600)

  private(set) var lastRun: Run?
  /// When the last successful run started.
  private var lastSuccessAt: Timestamp?
  /// The repositories that have been written to. In a cluster, each is prefixed with its node.
  var repositories: Set<String>
  private var conditions: [V1.Condition]

  init(status json: JSON) {
    let status = V1.Backup.Status(json)
    lastSuccessAt = status.lastSuccessAt
    repositories = Set(status.repositories)
    conditions = status.conditions
    lastRun = status.lastRun.map {
      Run(
        startedAt: $0.startedAt, finishedAt: $0.finishedAt, addedBytes: $0.addedBytes,
        pauseMilliseconds: $0.pauseMilliseconds, problems: $0.problems, warnings: $0.warnings)
    }
  }

  /// Records a finished run as the last one, and as the last success if it had no problems.
  mutating func note(_ run: Run) {
    lastRun = run
    if run.problems.isEmpty { lastSuccessAt = run.startedAt }
  }

  /// Returns when the next run is due. The time is in the past if a run was missed while the daemon was down.
  func nextRun(_ spec: BackupSpec, of backup: Resource, at now: Timestamp) -> Timestamp? {
    // The clock may have been set back.
    let last = lastRun?.finishedAt ?? backup.metadata.createdAt
    guard let next = spec.schedule?.next(after: last) else { return nil }
    if last > now + .seconds(60) { return now }
    return lastRun?.problems.isEmpty == false ? min(next, last + Self.retryDelay) : next
  }

  /// Updates the conditions, and returns the status of the backup.
  ///
  /// - Parameter activity: What the current run is doing, or `nil` if no run is in progress.
  mutating func status(_ spec: BackupSpec, of backup: Resource, activity: String?, at now: Timestamp) -> JSON {
    var failure = lastRun?.problems.first.map { (reason: "Failed", message: String($0.prefix(2000))) }
    let lastEnd = lastRun?.finishedAt ?? backup.metadata.createdAt
    if failure == nil, let due = spec.schedule?.next(after: lastEnd), now > due + spec.lateAfter {
      failure = ("Late", "the backup that was due at \(due) is late")
    }
    let message = failure?.message ?? lastRun?.warnings.first ?? (lastRun == nil ? "it has not run yet" : "")
    conditions.set("Ready", true, reason: "Ready", message: "", at: now)
    if failure != nil || lastRun != nil {
      conditions.set("Succeeded", failure == nil, reason: failure?.reason ?? "Completed", message: message, at: now)
    } else {
      conditions.remove(type: "Succeeded")
    }
    let idlePhase = failure == nil ? "Ready" : "Degraded"
    return V1.Backup.Status(
      phase: activity == nil ? idlePhase : "Running",
      observedGeneration: backup.metadata.generation, reason: failure?.reason ?? "Ready", message: activity ?? message,
      conditions: conditions, lastRun: lastRun?.status, lastSuccessAt: lastSuccessAt,
      nextRunAt: activity == nil ? nextRun(spec, of: backup, at: now) : nil, repositories: repositories.sorted()
    ).json
  }
}
