import AutomataHost
import AutomataSchema
import Control
import JSON
import Model

/// The reconciliation logic for one automaton.
///
/// Phases: `Pending`, `Running`, `Paused`, `Stopped` (by itself, a user or `spec.stopped`), `BackOff` (a script
/// error stopped it, and it waits for its restart), `Failed` (a script error stopped it for good, or the node cannot
/// run it), `Terminating`.
struct AutomatonCore: WorkloadCore {
  /// The type of the condition that reports a start from the initial state where a snapshot was expected.
  private static let resumedCondition = "Resumed"

  private var declared: Declared<AutomatonSpec>
  private let createdAt: Timestamp
  private var isRunning = false
  private var hasState: Bool
  /// The start time in the stored status, until the node has loaded the automaton.
  private var earlierStart: Timestamp?
  private var history: AutomatonHistory
  /// The latest script error with its source position, cached because the lookup parses the source.
  private var placed: (failure: ScriptFailure, text: String)?

  init(resource: Resource) {
    declared = Declared(resource)
    createdAt = resource.metadata.createdAt
    hasState = resource.status[DataLocation.statusField] != nil && DataLocation.isHere(resource)
    earlierStart = V1.Automaton.Status(resource.status).startedAt
    history = AutomatonHistory(status: resource.status)
  }

  mutating func update(_ resource: Resource) {
    declared.update(resource)
    declared.conditions.remove(type: Self.resumedCondition)
    placed = nil
  }

  var summary: WorkloadSummary {
    WorkloadSummary(
      workload: declared.workload, isDeleting: declared.isDeleting, hosting: .notYet, isRunning: isRunning,
      restarts: history.restarts, memoryLimit: nil)
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    let automaton = view.observation as? AutomatonObservation
    isRunning = automaton?.execution == .running
    hasState = hasState || automaton?.hasSnapshot == true
    if let automaton { noteStartOver(automaton, at: view.now) }
    if let automaton, let spec = declared.spec { history.absorb(automaton, spec) }
    var plan = Plan()
    var progress = decide(automaton, view, &plan)
    if let failure = view.failure, !declared.isDeleting {
      progress = Progress(phase: automaton == nil ? "Failed" : progress.phase, failure)
    }
    plan.status = status(progress, automaton, view)
    return plan
  }

  private mutating func decide(
    _ automaton: AutomatonObservation?, _ view: WorkloadView, _ plan: inout Plan
  ) -> Progress {
    if declared.isDeleting {
      let isOnNode = automaton != nil || view.observation is StoredSnapshot
      if isOnNode { plan.command = AutomatonCommand.removeAutomaton(declared.workload) }
      plan.isReleased = !isOnNode && view.inFlight == nil
      plan.isTransient = view.failure == nil
      return Progress(phase: "Terminating", reason: "Deleted", message: view.failure?.failure.message ?? "")
    }
    guard let spec = declared.spec else { return declared.invalid }
    guard let automaton, automaton.fingerprint == spec.fingerprint, automaton.liveFingerprint == spec.liveFingerprint
    else {
      var spec = spec
      spec.hasState = hasState
      spec.hasRunBefore = earlierStart != nil
      if spec.isInLockstep { spec.createdAt = createdAt }
      plan.command = AutomatonCommand.applyAutomaton(declared.workload, declared.key, spec)
      plan.isTransient = true
      return Progress(
        phase: automaton?.phase ?? "Pending", reason: "Starting", message: "the node is applying the specification",
        isUpdated: false)
    }
    if spec.isStopped { return Progress(phase: "Stopped", reason: "Stopped", message: "spec.stopped is set") }
    switch automaton.execution {
    case .running:
      if let failure = automaton.snapshotFailure {
        return Progress(phase: "Running", reason: "NotSaved", message: "its state cannot be saved: \(failure)")
      }
      if let problem = automaton.linkProblems.first {
        return Progress(phase: "Running", reason: "ConnectionBroken", message: problem)
      }
      guard automaton.isSlowed else { return Progress(phase: "Running", reason: "Running") }
      return Progress(
        phase: "Running", reason: "Slowed",
        message: "ticks are skipped, because the automata of this owner exceed their share of CPU time on the node")
    case .paused:
      return Progress(
        phase: "Paused", reason: spec.isSuspended ? "Suspended" : "Paused", message: "its clock is stopped")
    case .stopped:
      return Progress(
        phase: "Stopped", reason: "Stopped", message: "its state has no outgoing transitions, or it was stopped")
    case .failed:
      return decideFailed(automaton, spec, view, &plan)
    }
  }

  /// Decides what follows after a script error has stopped the automaton.
  private mutating func decideFailed(
    _ automaton: AutomatonObservation, _ spec: AutomatonSpec, _ view: WorkloadView, _ plan: inout Plan
  ) -> Progress {
    let message = text(of: automaton.lastError, spec)
    let name = declared.key.name
    switch history.verdict(spec.restart, at: view.now) {
    case .failed(let isLimit):
      return Progress(
        phase: "Failed", reason: isLimit ? "RestartLimit" : "ScriptError",
        message: "\(message); \"aether automaton control \(name) start\" restarts it")
    case .wait(let until):
      plan.wakeAt = until
      return Progress(phase: "BackOff", reason: "ScriptError", message: message)
    case .restart:
      if view.inFlight == nil, view.failure == nil { history.noteRestart() }
      plan.command = AutomatonCommand.restartAutomaton(declared.workload)
      plan.isTransient = view.failure == nil
      return Progress(phase: "BackOff", reason: "ScriptError", message: message)
    }
  }

  private mutating func text(of failure: ScriptFailure?, _ spec: AutomatonSpec) -> String {
    guard let failure else { return "script error" }
    if let placed, placed.failure == failure { return placed.text }
    let text = spec.place(of: failure).map { "\($0): \(failure.text)" } ?? failure.text
    placed = (failure, text)
    return text
  }

  private mutating func status(
    _ progress: Progress, _ automaton: AutomatonObservation?, _ view: WorkloadView
  ) -> JSONObject {
    noteConnections(automaton, at: view.now)
    var status = V1.Automaton.Status(startedAt: automaton?.startedAt)
    // Nothing else would tell the next daemon that the automaton has run.
    if automaton == nil, !hasState, progress.reason == "Starting" { status.startedAt = earlierStart }
    for member in automaton?.live.members ?? [] { status.object[member.name] = member.value }
    if history.restarts > 0 { status.restarts = history.restarts }
    if progress.phase == "BackOff" { status.nextRestartAt = history.nextRestartAt }
    if hasState { status[.dataOn] = DataLocation(placing: view.resource.metadata).json }
    status.history = history.saved
    return declared.status(progress, isReady: progress.phase == "Running", view, members: status.object)
  }

  /// Reports it if the node has loaded an automaton that has run before without finding a snapshot.
  ///
  /// The status records a first snapshot a moment after it is written. A file that is lost in between cannot be told from
  /// a crash before the first snapshot, after which the automaton must not wait for recovery.
  private mutating func noteStartOver(_ automaton: AutomatonObservation, at now: Timestamp) {
    defer { earlierStart = nil }
    guard earlierStart != nil, automaton.isStartedOver else { return }
    declared.conditions.set(
      Self.resumedCondition, false, reason: "StartedOver",
      message: "the node had no snapshot of it, so it started again from its initial state", at: now)
  }

  /// Updates the condition about its connections; automata without connections have none.
  private mutating func noteConnections(_ automaton: AutomatonObservation?, at now: Timestamp) {
    guard let automaton else { return }
    if !automaton.linkProblems.isEmpty {
      declared.conditions.set(
        "Connected", false, reason: "ConnectionBroken", message: automaton.linkProblems.joined(separator: "; "), at: now
      )
    } else if declared.spec?.links.isEmpty == false {
      declared.conditions.set("Connected", true, reason: "Connected", message: "", at: now)
    } else {
      declared.conditions.remove(type: "Connected")
    }
  }
}
