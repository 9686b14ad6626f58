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
    /// The data that is neither in the backup nor excluded from it.
    var leftOut: [String] = []
    var isCancelled = false

    /// The start time as an identifier, such as `20270131-020000`.
    var id: String { Snapshot.Run.id(startingAt: startedAt) }

    var status: V1.BackupRun {
      var status = V1.BackupRun(
        id: id, startedAt: startedAt, finishedAt: finishedAt, addedBytes: addedBytes,
        pauseMilliseconds: pauseMilliseconds,
        problems: problems.prefix(20).map { String($0.prefix(2000)) },
        warnings: warnings.prefix(20).map { String($0.prefix(2000)) })
      if !leftOut.isEmpty { status.leftOut = leftOut.prefix(200).map { String($0.prefix(500)) } }
      if isCancelled { status.cancelled = true }
      return status
    }

    var json: JSON { status.json }
  }

  /// A run that is in progress.
  struct Activity: Sendable {
    var startedAt: Timestamp
    /// What the run is doing.
    var text: String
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
        pauseMilliseconds: $0.pauseMilliseconds, problems: $0.problems, warnings: $0.warnings, leftOut: $0.leftOut,
        isCancelled: $0.cancelled == true)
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
    let isRetried = lastRun.map { !$0.problems.isEmpty && !$0.isCancelled } ?? false
    return isRetried ? min(next, last + Self.retryDelay) : next
  }

  /// Updates the conditions, and returns the status of the backup.
  ///
  /// - Parameter activity: The run that is in progress, if any.
  mutating func status(_ spec: BackupSpec, of backup: Resource, activity: Activity?, at now: Timestamp) -> JSON {
    let failureReason = lastRun?.isCancelled == true ? "Cancelled" : "Failed"
    var failure = lastRun?.problems.first.map { (reason: failureReason, message: String($0.prefix(2000))) }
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
    var idlePhase = failure == nil ? "Ready" : "Degraded"
    if spec.isStopped { idlePhase = "Stopped" }
    return V1.Backup.Status(
      phase: activity == nil ? idlePhase : "Running",
      observedGeneration: backup.metadata.generation, reason: failure?.reason ?? "Ready",
      message: activity?.text ?? message,
      conditions: conditions, lastRun: lastRun?.status, lastSuccessAt: lastSuccessAt,
      nextRunAt: activity == nil ? nextRun(spec, of: backup, at: now) : nil, runningSince: activity?.startedAt,
      repositories: repositories.sorted()
    ).json
  }

  /// Returns the status of a backup during a rehearsal, in which nothing is due.
  func rehearsalStatus(of backup: Resource) -> JSON {
    V1.Backup.Status(
      phase: "Ready", observedGeneration: backup.metadata.generation, reason: "Rehearsal",
      message: "this host is rehearsing a restore, and makes no backups", conditions: conditions,
      lastRun: lastRun?.status, lastSuccessAt: lastSuccessAt, repositories: repositories.sorted()
    ).json
  }

  /// Returns the entry of ``repositories`` for a node's backups in a repository.
  static func entry(for repository: String, of node: String?) -> String { Self.prefix(of: node) + repository }

  /// Returns the text that introduces a message about a node. It is empty outside a cluster.
  static func prefix(of node: String?) -> String { node.map { "node \($0): " } ?? "" }

  /// Returns the nodes that have ever written to a repository.
  func nodes(of repository: String) -> [String] {
    repositories.sorted().compactMap { entry in
      let node = String(entry.dropFirst("node ".count).prefix { $0 != ":" })
      return entry == Self.entry(for: repository, of: node) ? node : nil
    }
  }
}
