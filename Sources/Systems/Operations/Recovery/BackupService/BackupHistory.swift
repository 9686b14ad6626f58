import BackupFormat
import Control
import JSON
import Model
import Schedules

/// The runs of a backup as its status records them, and what follows from them. No I/O or clock.
struct BackupHistory: Sendable {
  struct Run: Sendable {
    var startedAt: Timestamp
    var finishedAt: Timestamp
    var addedBytes: Int64 = 0
    var pauseMilliseconds: Int64 = 0
    /// Empty if it has succeeded.
    var problems: [String] = []
    var warnings: [String] = []

    /// As in `20270131-020000`.
    var id: String {
      String(startedAt.description.prefix(19).filter { $0 != "-" && $0 != ":" }.replacing("T", with: "-"))
    }

    var json: JSON {
      [
        "id": .string(id), "startedAt": .string(startedAt.description), "finishedAt": .string(finishedAt.description),
        "addedBytes": .integer(addedBytes), "pauseMilliseconds": .integer(pauseMilliseconds),
        "problems": JSON(texts: problems.prefix(20).map { String($0.prefix(2000)) }),
        "warnings": JSON(texts: warnings.prefix(20).map { String($0.prefix(2000)) }),
      ]
    }
  }

  private static let retryDelay = Duration.seconds(3600)

  private(set) var lastRun: Run?
  /// When the last successful run started.
  private var lastSuccessAt: Timestamp?
  /// Those that have been written to, in a cluster with their nodes.
  var repositories: Set<String>
  private var conditions: ConditionSet

  init(status: JSON) {
    lastSuccessAt = Timestamp(status["lastSuccessAt"].text)
    repositories = Set(status["repositories"].words)
    conditions = ConditionSet(status: status)
    guard let run = status["lastRun"], let start = Timestamp(run["startedAt"].text),
      let end = Timestamp(run["finishedAt"].text)
    else { return }
    lastRun = Run(
      startedAt: start, finishedAt: end, addedBytes: run["addedBytes"].whole,
      pauseMilliseconds: run["pauseMilliseconds"].whole,
      problems: run["problems"].words, warnings: run["warnings"].words)
  }

  mutating func note(_ run: Run) {
    lastRun = run
    if run.problems.isEmpty { lastSuccessAt = run.startedAt }
  }

  /// A time that was missed while the daemon was down is in the past.
  func nextRun(_ spec: BackupSpec, of backup: Resource, at now: Timestamp) -> Timestamp? {
    // The clock may have been set back.
    let last = lastRun?.finishedAt ?? backup.metadata.createdAt
    guard let next = spec.schedule?.next(after: last) else { return nil }
    if last > now + .seconds(60) { return now }
    return lastRun?.problems.isEmpty == false ? min(next, last + Self.retryDelay) : next
  }

  /// - Parameter activity: what the current run does; `nil`: there is none.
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
      conditions.remove("Succeeded")
    }
    return JSON.object([:]).with([
      "phase": activity != nil ? "Running" : failure != nil ? "Degraded" : "Ready",
      "reason": .string(failure?.reason ?? "Ready"),
      "message": .string(activity ?? message), "observedGeneration": .integer(backup.metadata.generation),
      "conditions": conditions.json,
      "lastRun": lastRun?.json, "lastSuccessAt": lastSuccessAt.map { .string($0.description) },
      "nextRunAt": activity == nil ? nextRun(spec, of: backup, at: now).map { .string($0.description) } : .none,
      "repositories": JSON(texts: repositories.sorted()),
    ])
  }
}
