import CommonSchema
import ContainersSchema
import Control
import JSON
import Model
import Schedules

/// Decides about one job: a value without I/O, clock or randomness, read from the job's status and written back to it.
///
/// The status and the process of a new run are stored in one transaction, so each due time gets one run at most, and a
/// due time without a run is still due for the next daemon.
struct JobCore: Sendable {
  /// A clock that is set back by less waits for the times that it had reached; by more, it was wrong (as in cron(8)).
  static let clockCorrection = Duration.seconds(3 * 3600)
  private static let messageLengthMax = 500
  /// The reason and message of a run that has ended with its replica. Unlike a cancelled run, it is retried.
  private static let interruption = ("Interrupted", "its replica was stopped or replaced")

  /// What a user asks for.
  enum Request: Sendable { case run, cancel }

  /// What is stored together with the status.
  struct Step: Sendable, Equatable {
    var start: Run?
    var stop: Run?
    /// They have left the history.
    var discard: [Run] = []
    var wakeAt: Timestamp?
  }

  private let job: Typed<V1.Job>
  private let spec: JobSpec
  /// Oldest first.
  private(set) var runs: [Run]
  /// Due times up to this one have been run or skipped.
  private var handledUntil: Timestamp
  private var timing: String
  /// ``JobSpec/work`` of the last run.
  private var work: String
  private var completed, failed, skipped: Int64
  private var lastSuccessAt: Timestamp?
  private var conditions: [V1.Condition]
  /// Why the process of the present run has not started, or is out of reach.
  private var obstacle: (reason: String, message: String)?
  /// Why a run that is due has not started yet.
  private var postponement: String?

  init(_ job: Typed<V1.Job>, _ spec: JobSpec) {
    (self.job, self.spec) = (job, spec)
    let status = job.status
    runs = status.runs
    handledUntil = status.position?.handledUntil ?? job.metadata.createdAt
    timing = status.position?.timing ?? spec.timing
    work = status.position?.work ?? ""
    completed = status.completed
    failed = status.failed
    skipped = status.skipped
    lastSuccessAt = status.lastSuccessAt
    conditions = status.conditions
  }

  /// - Parameters:
  ///   - process: that of the last run; `nil` if there is none.
  ///   - number: for a new run.
  ///   - delay: why no run can start at present. A run that is due starts in a later plan.
  mutating func plan(
    process: Typed<V1.Process>?, number: Int64, request: Request? = nil, delay: String? = nil, at now: Timestamp
  ) -> Step {
    // A new or resumed schedule counts from now: it has missed nothing.
    if timing != spec.timing { (timing, handledUntil) = (spec.timing, max(handledUntil, now)) }
    if handledUntil - now > JobCore.clockCorrection { handledUntil = now }
    // Removing the schedule is no request to run.
    if spec.schedule != nil { work = spec.work }
    var step = Step()
    if runs.last?.phase == .running { follow(process, &step, at: now) }
    if request == .cancel { cancel(&step) }
    if runs.last?.phase != .running, let delay {
      var trial = self
      if trial.nextRun(number, isRequested: false, at: now) != nil { postponement = delay }
    } else if runs.last?.phase != .running, let run = nextRun(number, isRequested: request == .run, at: now) {
      runs.append(run)
      (step.start, work, obstacle) = (run, spec.work, nil)
    }
    let lastFailed = runs.last { $0.phase == .failed }
    step.discard = runs.dropLast(spec.history).filter { $0 != lastFailed }
    runs.removeAll(where: step.discard.contains)
    let limits = runs.last.map { $0.phase == .running && $0.reason == nil ? limit(of: $0)?.at : $0.retryAt }
    // A postponed run waits for a change of its pod, and not for a time.
    step.wakeAt = postponement == nil ? [limits ?? nil, nextDue(at: now)].compactMap(\.self).min() : nil
    return step
  }

  /// Names the process of the run that was just planned, which starts in a replica.
  mutating func place(process name: String) { runs[runs.count - 1].process = name }

  /// The process of the run that was just planned cannot be declared.
  mutating func refuse(_ message: String, at now: Timestamp) { end("Refused", message, at: now) }

  // MARK: The present run

  private var schedule: Schedule? { spec.isSuspended ? nil : spec.schedule }

  private func nextDue(at now: Timestamp) -> Timestamp? { schedule?.next(after: max(now, handledUntil)) }

  private func limit(of run: Run) -> (at: Timestamp, reason: String, message: String)? {
    let deadline = spec.deadline.map { (run.firstAt + $0, "DeadlineExceeded", "stopped at spec.deadline") }
    let timeout = spec.timeout.map { (run.createdAt + $0, "TimedOut", "stopped after spec.timeout") }
    return [deadline, timeout].compactMap(\.self).min { $0.0 < $1.0 }
  }

  private mutating func follow(_ process: Typed<V1.Process>?, _ step: inout Step, at now: Timestamp) {
    assert(runs.last?.phase == .running, "only a run in progress is followed")
    let index = runs.count - 1
    let stopping = runs[index].reason.map { ($0, runs[index].message ?? "") }
    guard let process else {
      let (reason, message) =
        stopping ?? (JobHost(job) == nil ? ("Cancelled", "its process was deleted") : Self.interruption)
      return end(reason, message, at: now)
    }
    let status = process.status
    let exit = status.lastExit
    runs[index].startedAt = status.startedAt ?? runs[index].startedAt
    if process.observedGeneration == process.metadata.generation,
      ["Completed", "Failed", "Stopped"].contains(process.phase)
    {
      runs[index].exitCode = exit?.exitCode
      let own = (exit?.reason.rawValue ?? "Stopped", exit?.message ?? "")
      // It may have ended by itself before the request to stop it, such as while no daemon ran.
      let isInterrupted = JobHost(job) != nil && process.spec.stopped != true
      let unrequested = isInterrupted ? Self.interruption : ("Cancelled", "its process was stopped")
      let (reason, message) = own.0 == "Stopped" ? stopping ?? unrequested : own
      end(reason, message, at: exit?.finishedAt ?? now)
      if stopping?.0 == "Cancelled", runs[index].retryAt != nil { conclude() }
      return
    }
    // It is on no node, so none is going to report that it has stopped.
    if let stopping, process.metadata.node == nil, status.reason == "Unschedulable" {
      return end(stopping.0, stopping.1, at: now)
    }
    if process.phase == "Pending" || process.phase == "Unknown" {
      obstacle = (status.reason ?? "", status.message ?? "")
    }
    guard stopping == nil, !process.isDeleting else { return }
    if let limit = limit(of: runs[index]), limit.at <= now {
      (runs[index].reason, runs[index].message) = (limit.reason, limit.message)
    } else if spec.overlap == .replace, let due = schedule?.next(after: handledUntil), due <= now {
      (runs[index].reason, runs[index].message) = ("Replaced", "stopped because the next run was due")
    } else {
      return
    }
    step.stop = runs[index]
  }

  /// No retry follows.
  private mutating func cancel(_ step: inout Step) {
    guard let run = runs.last, run.isActive else { return }
    guard run.phase == .running else { return conclude() }
    runs[runs.count - 1].reason = "Cancelled"
    runs[runs.count - 1].message = "stopped on request"
    step.stop = runs.last
  }

  private mutating func end(_ reason: String, _ message: String, at time: Timestamp) {
    guard var run = runs.popLast() else { return }
    run.phase = reason == "Completed" ? .completed : .failed
    run.finishedAt = time
    run.reason = reason.nonEmpty
    run.message = String(message.prefix(JobCore.messageLengthMax)).nonEmpty
    let retryAt = time + spec.backoff.delay(failures: Int(run.attempt))
    if mayRetry(run, at: retryAt) { run.retryAt = retryAt }
    runs.append(run)
    // When a lost process ended is not known: the node may have been off for days.
    if let schedule, spec.overlap == .skip, reason != "Lost" { skip(schedule, upTo: time) }
    if run.retryAt == nil { conclude() }
  }

  private func mayRetry(_ run: Run, at time: Timestamp) -> Bool {
    !["Completed", "Cancelled", "Replaced"].contains(run.reason) && run.attempt <= spec.retries
      && spec.deadline.map { time < run.firstAt + $0 } ?? true
  }

  /// No further attempt follows the last run.
  private mutating func conclude() {
    guard let run = runs.last, let time = run.finishedAt else { return }
    runs[runs.count - 1].retryAt = nil
    if run.phase == .completed { (completed, lastSuccessAt) = (completed + 1, time) } else { failed += 1 }
    let attempts = run.attempt > 1 ? " (attempt \(run.attempt))" : ""
    conditions.set(
      "Succeeded", run.phase == .completed, reason: run.reason ?? "",
      message: "run \(run.number)\(attempts): \(run.message ?? "")",
      at: time)
  }

  private mutating func skip(_ schedule: Schedule, upTo time: Timestamp) {
    skipped += schedule.count(after: handledUntil, upTo: time)
    handledUntil = max(handledUntil, time)
  }

  // MARK: The next run

  private mutating func nextRun(_ number: Int64, isRequested: Bool, at now: Timestamp) -> Run? {
    let isChanged = spec.schedule == nil && !spec.isSuspended && work != spec.work
    if let last = runs.last, let retryAt = last.retryAt {
      let isReplaced = spec.overlap == .replace && schedule?.next(after: handledUntil).map { $0 <= now } == true
      if isRequested || isChanged || isReplaced || !mayRetry(last, at: now) {
        conclude()
      } else if retryAt > now, retryAt - now <= spec.backoff.last {
        return nil
      } else {
        runs[runs.count - 1].retryAt = nil
        var run = Run(number: number, of: job.key, last.trigger, dueAt: last.dueAt, at: now)
        run.attempt = last.attempt + 1
        run.first = last.first
        run.firstAt = last.firstAt
        return run
      }
    }
    if isRequested || isChanged {
      return Run(number: number, of: job.key, isRequested ? .manual : .apply, dueAt: now, at: now)
    }
    guard let schedule, let due = schedule.latest(after: handledUntil, upTo: now) else { return nil }
    // Waiting for the previous run is no delay.
    let freeAt = runs.last.flatMap { $0.reason == "Lost" ? nil : $0.finishedAt } ?? due
    let isInTime = spec.latenessMax.map { now - max(due, freeAt) <= $0 } ?? true
    skip(schedule, upTo: isInTime ? due + .milliseconds(-1) : due)
    handledUntil = due
    return isInTime ? Run(number: number, of: job.key, .schedule, dueAt: due, at: now) : nil
  }

  // MARK: Status

  private var progress: Progress {
    if let postponement { return Progress(phase: "Pending", reason: "WaitingForReplica", message: postponement) }
    if let run = runs.last, run.isActive {
      if let obstacle, run.phase == .running {
        return Progress(phase: "Running", reason: obstacle.reason, message: obstacle.message)
      }
      guard let retryAt = run.retryAt else { return Progress(phase: "Running", reason: "Running") }
      return Progress(
        phase: "Running", reason: "BackOff",
        message:
          "run \(run.number): \(run.message ?? ""); attempt \(run.attempt + 1) follows at \(spec.zone.text(retryAt))")
    }
    guard spec.schedule == nil, let run = runs.last else {
      let phase = spec.isSuspended ? "Suspended" : "Scheduled"
      return Progress(phase: phase, reason: phase)
    }
    return Progress(phase: run.phase.rawValue, reason: run.reason ?? "", message: run.message ?? "")
  }

  mutating func status(at now: Timestamp) -> JSON {
    let (progress, next) = (progress, nextDue(at: now))
    let isHeld = postponement != nil || (obstacle != nil && runs.last?.phase == .running)
    // Who waits for a job without a schedule waits for its end.
    let isInProgress = spec.schedule == nil && progress.phase == "Running" && !isHeld
    let isReady = progress.phase != "Failed" && !isHeld && !isInProgress
    conditions.set(
      "Ready", isReady, reason: isInProgress ? "InProgress" : progress.reason, message: isReady ? "" : progress.message,
      at: now)
    var status = V1.Job.Status(
      phase: progress.phase, observedGeneration: job.metadata.generation,
      reason: progress.message.isEmpty ? nil : progress.reason, message: progress.message.nonEmpty, nextRunAt: next,
      nextRun: next.map(spec.zone.text), lastSuccessAt: lastSuccessAt, completed: completed, failed: failed,
      skipped: skipped, lastRun: runs.last, runs: runs,
      position: .init(handledUntil: handledUntil, timing: timing, work: work))
    status.conditions = conditions
    return status.json
  }

  /// The status of a job that cannot be planned, such as one whose time zone has gone from the node.
  static func status(of job: Typed<V1.Job>, _ progress: Progress, at now: Timestamp) -> JSON {
    var status = job.status.without(.nextRunAt, .nextRun)
    status.phase = progress.phase
    status.observedGeneration = job.metadata.generation
    status.reason = progress.reason
    status.message = progress.message
    status.conditions.set("Ready", false, reason: progress.reason, message: progress.message, at: now)
    return status.json
  }
}
