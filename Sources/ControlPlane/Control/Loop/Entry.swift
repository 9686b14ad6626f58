import Async
import CommonSchema
import JSON
import Model

/// What the control loop knows of one workload: its declared and observed state, and the command in progress. Without a
/// resource it is an orphan.
struct Entry: Sendable {
  /// What is known about an orphan.
  enum Orphanhood {
    /// The store does not know it, and may be an older backup.
    case unknown
    /// The same, and it has been stopped.
    case halted
    /// The store has recorded that it is deleted, or belongs to another node.
    case dismissed
  }

  /// Delay before a failed write to the store is retried.
  static let writeRetryDelay = Duration.seconds(1)

  var resource: Resource?
  var core: (any WorkloadCore)?
  var parentKey: ResourceKey?
  var references: [ResourceKey] = []
  /// ``ControlledKind/counters`` of its kind.
  var counters: Set<String> = []
  /// As of the last plan.
  var summary: WorkloadSummary?
  var dataLocation: DataLocation?
  var orphanhood = Orphanhood.unknown
  var forgotten: Resource?

  /// The resource, if it is being deleted, or has left the store before this node could finish that.
  var deletion: Resource? { (resource ?? forgotten).flatMap { $0.isDeleting ? $0 : nil } }

  private(set) var observation: (any WorkloadObservation)?
  /// The number of the latest node listing when this workload was last reported on or commanded; -1: list it again.
  var touchedBy = 0
  var inFlight: (any NodeCommand)?
  /// The generation for which the last command was issued.
  private(set) var issuedFor: Int64?
  private(set) var failure: CommandFailure?

  /// The status as last read from or written to the store.
  var storedStatus: JSON = [:]
  var storedRevision: Int64 = 0
  var writing: JSON?
  var writeRetryAt: Timestamp?
  /// The latest time at which a status that differs from the stored one is written.
  private var publishAt: Timestamp?
  private var recordedPhase: String?

  /// It is held, and the loop has nothing left to do for it.
  var isAtRest = false
  var isDeletionMarked = false
  var isFinalizing = false
  var isFinalized = false
  var timerAt: Timestamp?

  mutating func observe(_ new: (any WorkloadObservation)?) {
    if let new, let observation, new.isOlder(thanAny: observation) { return }
    observation = new
  }

  mutating func forgetResource() {
    if resource?.isDeleting == true { orphanhood = .dismissed }
    forgotten = deletion
    resource = nil
    core = nil
    parentKey = nil
    summary = nil
    clearFailure()
  }

  /// The failure shown in the status. Conflicts are not shown: they are resolved by the next listing of the node.
  var shownFailure: CommandFailure? { failure?.failure.kind == .conflict ? nil : failure }

  mutating func clearFailure() { failure = nil }

  mutating func noteFailure(_ new: NodeFailure, of command: any NodeCommand, _ uid: WorkloadID, at now: Timestamp) {
    let count = (failure?.count ?? 0) + 1
    failure = CommandFailure(
      command: command.name, failure: new, count: count,
      retryAt: now + Backoff.nodeCommand.spreadDelay(failures: count, workload: uid))
  }

  /// - Returns: when to retry, if not now.
  mutating func issue(
    _ command: any NodeCommand, _ listing: Int, _ now: Timestamp, _ effects: inout [ControlCore.Effect]
  ) -> Timestamp? {
    guard inFlight == nil else { return nil }
    // Further away than any backoff: the clock was set back.
    if let retryAt = failure?.retryAt, retryAt > now, retryAt - now <= Backoff.nodeCommand.last { return retryAt }
    inFlight = command
    issuedFor = resource?.metadata.generation
    touchedBy = listing
    effects.append(.command(command))
    return nil
  }

  mutating func release(
    _ resource: Resource, _ uid: WorkloadID, _ now: Timestamp, _ effects: inout [ControlCore.Effect]
  ) -> Timestamp? {
    let finalizer = KindDefinition.nodeFinalizer
    guard !isFinalizing, !isFinalized, writing == nil, resource.metadata.finalizers.contains(finalizer) else {
      return nil
    }
    if let writeRetryAt, writeRetryAt > now { return writeRetryAt }
    isFinalizing = true
    effects.append(.removeFinalizer(resource.key, uid: uid, finalizer))
    return nil
  }

  /// - Returns: when to retry, if not now.
  mutating func markDeletion(
    _ resource: Resource, _ uid: WorkloadID, _ now: Timestamp, _ effects: inout [ControlCore.Effect]
  ) -> Timestamp? {
    guard !resource.isDeleting, !isDeletionMarked else { return nil }
    if let writeRetryAt, writeRetryAt > now { return writeRetryAt }
    isDeletionMarked = true
    effects.append(.markDeletion(resource.key, uid: uid))
    return nil
  }

  /// - Returns: when to write the status, if not now.
  mutating func publish(
    _ plan: Plan, _ resource: Resource, _ uid: WorkloadID, _ now: Timestamp, _ effects: inout [ControlCore.Effect]
  ) -> Timestamp? {
    guard writing == nil else { return nil }
    let status = JSON.object(plan.status)
    guard status != storedStatus else {
      publishAt = nil
      return nil
    }
    let delay = delay(plan)
    let due = min(publishAt ?? now + delay, now + delay)
    publishAt = due
    let writeAt = max(due, writeRetryAt ?? due)
    guard writeAt <= now else { return writeAt }
    publishAt = nil
    writing = status
    effects.append(.writeStatus(resource.key, uid: uid, status))
    let phase = V1.ResourceStatus(object: plan.status).phase ?? ""
    if phase != recordedPhase {
      effects.append(
        .record(EventRecord(resource, phase: phase, from: recordedPhase ?? resource.phase, plan.status, at: now)))
      recordedPhase = phase
    }
    return nil
  }

  private func delay(_ plan: Plan) -> Duration {
    if plan.isTransient { return ControlCore.transientDelay }
    var (new, old) = (plan.status, storedStatus.objectValue ?? [:])
    for name in counters {
      new[name] = nil
      old[name] = nil
    }
    return new == old ? ControlCore.counterDelay : .zero
  }

  mutating func setTimer(_ uid: WorkloadID, _ at: Timestamp?, _ effects: inout [ControlCore.Effect]) {
    guard at != timerAt else { return }
    timerAt = at
    effects.append(.setTimer(.workload(uid), at))
  }
}
