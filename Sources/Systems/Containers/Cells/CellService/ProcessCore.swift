import ContainersSchema
import Control
import JSON
import Model
import NodeAPI

/// Decides the next step for one process.
///
/// Phases: `Pending` (waits for its cell or a dependency), `Starting`, `Unready` (runs, but its probes do not pass), `Running`, `BackOff`
/// (waits before a restart), `Stopped`, `Completed`, `Failed`, `Terminating`.
struct ProcessCore: WorkloadCore {
  private var declared: Declared<ProcessSpec>
  private var history: ProcessHistory
  private var isRunning = false
  private var hasEnded = false
  /// `nil`: it has no say in whether the ports of its cell take clients.
  private var isReady: Bool?
  /// The run that was ready when that was last known.
  private var readyRun: ProcessRun?
  /// The run that is to be replaced by another one, and why.
  private var replaced: (run: ProcessRun, reason: String, message: String)?
  /// The last run in an earlier cell of that name, which may still be observed.
  private var formerRun: ProcessRun?
  private var stage = WorkloadSummary.Stage.unknown
  /// The keys under which it learns whether it must wait for other services of its project.
  private let startGateKeys: [ResourceKey]
  /// Whether a user has stopped or restarted it, so that its next start does not wait for other services.
  private var isStartedByHand = false

  init(resource: Resource) {
    declared = Declared(resource)
    startGateKeys = StartGate.keys(for: resource)
    history = ProcessHistory(Typed<V1.Process>(expecting: resource).status)
    // An earlier daemon may have ended while it waited for the clients of a deleted one.
    if ["Running", "Terminating"].contains(resource.phase) { readyRun = history.current }
  }

  var references: [ResourceKey] {
    (declared.spec?.references.map { $0.resource(of: declared.key.owner) } ?? []) + startGateKeys
  }

  mutating func restart() {
    isStartedByHand = true
    if let run = history.current {
      replaced = (run, "Restarting", "restarting it on request")
    } else {
      history.forgive()
    }
  }

  mutating func update(_ resource: Resource) { declared.update(resource) }

  mutating func runFailed(_ failure: NodeFailure, at now: Timestamp) -> Bool {
    guard let spec = declared.spec else { return false }
    history.noteFailedStart(failure, spec, at: now)
    return true
  }

  var summary: WorkloadSummary {
    var summary = WorkloadSummary(
      workload: declared.workload, isDeleting: declared.isDeleting, hosting: .ready, isRunning: isRunning,
      hasEnded: hasEnded,
      restarts: history.restarts, memoryLimit: declared.spec?.limits.memory)
    (summary.name, summary.isReady, summary.stage) = (ResourceName.leaf(declared.key.name), isReady, stage)
    return summary
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    let process = view.observation as? ProcessObservation
    history.absorb(process, declared.spec, cellMemoryLimit: view.parent?.memoryLimit)
    if process == nil, history.current != nil, view.inFlight == nil {
      history.noteLoss(declared.spec, at: view.now)
    }
    if view.parent?.hosting == .notYet { formerRun = process?.run }
    var plan = Plan()
    let progress = decide(process, view, &plan)
    stage = stage(in: progress.phase, process, view)
    isRunning = process?.isRunning ?? false
    // Only when it is stored, so that watchers see how it ended.
    hasEnded = ["Completed", "Failed"].contains(progress.phase) && view.resource.phase == progress.phase
    let hasSay = isRunning || !(declared.isDeleting || ["Completed", "Stopped"].contains(progress.phase))
    isReady = declared.spec?.probes?.holdClients == true && hasSay ? progress.phase == "Running" : nil
    history.isStopping = false
    switch (view.inFlight ?? plan.command) as? CellCommand {
    case .stopProcess(_, _, let rule):
      history.isStopping = true
      if isReady == true || rule.drainPeriod != nil { isReady = false }
    case .startProcess: isRunning = true
    default: break
    }
    assert(!plan.isReleased || (declared.isDeleting && plan.command == nil), "only a deleted process is released")
    plan.status = status(progress, process, view)
    return plan
  }

  /// Whether it has been started since its cell was created.
  private func hasRun(_ view: WorkloadView) -> Bool {
    (view.observation as? ProcessObservation).map { $0.run != formerRun } ?? false
  }

  private func stage(in phase: String, _ process: ProcessObservation?, _ view: WorkloadView) -> WorkloadSummary.Stage {
    if phase == "Completed" { return hasRun(view) ? .completed : .completedEarlier }
    if phase == "Failed" { return .failed }
    guard hasRun(view) else { return .waiting }
    let hasStarted = phase == "Running" || process?.health?.hasStarted == true
    return hasStarted || declared.spec?.probes?.all[.startup] == nil ? .started : .waiting
  }

  private mutating func decide(_ process: ProcessObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    if declared.isDeleting { return decideDeletion(process, view, &plan) }
    guard let spec = declared.spec else { return declared.invalid }
    guard let running = process.flatMap({ $0.isRunning ? $0 : nil }) else {
      return decideWithoutRun(spec, view, &plan)
    }
    let isOutdated = decideValues(running, spec, view, &plan)
    if let progress = reasonToStop(running, spec, view) {
      plan.command = stop(running, view)
      plan.isTransient = view.failure == nil
      return progress
    }
    // A frozen cell would fail every probe.
    let probes = view.parent?.hosting == .paused ? nil : spec.probes
    if plan.command == nil, running.health?.probes != probes {
      let health = probes.map { ProcessHealth($0, wasReady: readyRun == running.run) }
      plan.command = CellCommand.probeProcess(declared.workload, declared.key, cell: running.cell, spec, health: health)
    }
    if spec.probes?.tellReadiness != true || running.health?.state == .ready { readyRun = running.run }
    if spec.probes?.tellReadiness == true, case .unready(let message) = running.health?.state {
      readyRun = nil
      let reason = running.health?.isStarting == true ? "Starting" : "ProbeFailed"
      return Progress(phase: "Unready", reason: reason, message: message)
    }
    guard readyRun == running.run else {
      plan.isTransient = true
      return Progress(phase: "Unready", reason: "Starting", message: "its probes have not passed yet")
    }
    var message = isOutdated ? "a secret or config has changed; its variables change when it restarts" : ""
    if let failure = view.failure, case .probeProcess? = plan.command as? CellCommand {
      message = "it is not probed: \(failure.failure.message)"
    }
    if running.droppedOutputBytes > 0 {
      message =
        "\(Quantity.text(bytes: running.droppedOutputBytes)) of output were lost because the log could not be written"
    }
    return Progress(phase: "Running", reason: "Running", message: message)
  }

  private mutating func reasonToStop(_ running: ProcessObservation, _ spec: ProcessSpec, _ view: WorkloadView)
    -> Progress?
  {
    if let obstacle = obstacle(view), obstacle.endsRuns {
      return Progress(phase: "Pending", reason: obstacle.reason, message: obstacle.message)
    }
    if spec.isStopped { return Progress(phase: "Stopping", reason: "Stopped", message: "the node is stopping it") }
    if !spec.describes(running.fingerprint) || running.cell != view.parent?.workload {
      return Progress(phase: "Starting", reason: "SpecChanged", message: "restarting it with the changed specification")
    }
    if let replaced, replaced.run == running.run {
      return Progress(phase: "Starting", reason: replaced.reason, message: replaced.message)
    }
    guard case .dead(let message) = running.health?.state, !history.isStopping || history.sickness != nil else {
      return nil
    }
    history.sickness = message
    readyRun = nil
    return Progress(phase: "Unready", reason: "Unhealthy", message: message)
  }

  /// A process that has clients lets them finish first.
  ///
  /// - Returns: `nil` while a later container of its pod has to end first.
  private func stop(_ running: ProcessObservation, _ view: WorkloadView) -> CellCommand? {
    guard view.parent?.turn?.endsAfter == nil else { return nil }
    var rule = declared.spec?.stop ?? StopRule()
    let hasClients = declared.spec?.probes?.holdClients == true || view.resource.replicated != nil
    if hasClients, readyRun == running.run { rule.drainPeriod = declared.spec?.drainPeriod }
    let mayHaveOtherGrace = declared.spec?.isStopped == true || view.resource.replicated != nil
    if mayHaveOtherGrace, let text = view.resource.metadata.annotations[StopRule.graceAnnotation],
      let seconds = Int64(text), StopRule.graceSeconds.contains(seconds)
    {
      rule.gracePeriod = .seconds(seconds)
      rule.drainPeriod = rule.drainPeriod.map { min($0, .seconds(seconds)) }
    }
    return .stopProcess(declared.workload, cell: running.cell, rule)
  }

  /// Follows changes of secrets and configs.
  ///
  /// - Returns: whether it runs on with earlier values.
  private mutating func decideValues(
    _ running: ProcessObservation, _ spec: ProcessSpec, _ view: WorkloadView, _ plan: inout Plan
  ) -> Bool {
    guard let variables = spec.references.version(in: view).text, let cell = view.parent, cell.hosting == .ready else {
      return false
    }
    // An earlier version has started it.
    history.variablesVersion = history.variablesVersion ?? variables
    history.filesVersion = history.filesVersion ?? cell.filesVersion
    // Replicas are replaced one by one instead.
    let isReplica = view.resource.replicated != nil
    let hasOldVariables = history.variablesVersion != variables && !(isReplica && spec.onChange == .reload)
    guard hasOldVariables || history.filesVersion != cell.filesVersion else { return false }
    switch spec.onChange {
    case .ignore: return hasOldVariables
    case .reload where !hasOldVariables:
      // A program that is still starting may not handle the signal yet.
      guard view.inFlight == nil, readyRun == running.run else { break }
      plan.command = CellCommand.signalProcess(declared.workload, cell: running.cell, spec.reloadSignal)
      history.filesVersion = cell.filesVersion
    case .reload, .restart:
      replaced = (running.run, "ValuesChanged", "restarting it, since a secret or config has changed")
    }
    return false
  }

  /// Why it cannot run in its cell at present.
  private struct Obstacle {
    var reason: String
    var message: String
    var endsRuns = false
  }

  private func obstacle(_ view: WorkloadView) -> Obstacle? {
    switch view.parent?.hosting {
    case nil:
      let name = ResourceName.parent(declared.key.name) ?? ""
      return Obstacle(reason: "CellMissing", message: "cell \(name) is not declared", endsRuns: true)
    case .leaving:
      return Obstacle(
        reason: "CellLeaving", message: "the cell is being removed or recreated", endsRuns: true)
    case .notYet:
      let wait = CellWait(for: "the cell", problem: view.parent?.problem ?? "")
      return Obstacle(reason: wait.reason, message: wait.message)
    case .paused: return Obstacle(reason: "CellPaused", message: "the cell is paused")
    case .ready: return nil
    }
  }

  private mutating func decideWithoutRun(_ spec: ProcessSpec, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    if spec.isStopped, view.inFlight == nil {
      isStartedByHand = true
      history.forgive()
      return Progress(phase: "Stopped", reason: "Stopped", message: "spec.stopped is set")
    }
    if view.parent?.turn?.isRepeated == true, !hasRun(view), case .completed = history.verdict(spec) {
      history.forgive()
    }
    switch history.verdict(spec) {
    case .completed(let exit):
      return Progress(phase: "Completed", reason: exit.reason.rawValue, message: exit.message)
    case .failed(let exit):
      let reason = exit.isFailure ? exit.reason.rawValue : "RestartLimit"
      return Progress(phase: "Failed", reason: reason, message: exit.message)
    case .wait(let until, let exit) where spec.restart.isWaiting(until: until, at: view.now):
      plan.wakeAt = until
      return Progress(phase: "BackOff", reason: exit.reason.rawValue, message: exit.message)
    case .wait, .start: break
    }
    if view.parent?.isStopped == true {
      return Progress(phase: "Stopped", reason: "Stopped", message: "its cell is stopped")
    }
    plan.isTransient = view.failure == nil
    guard let cell = view.parent?.workload, obstacle(view) == nil else {
      let obstacle = obstacle(view)
      plan.isTransient = true
      return Progress(phase: "Pending", reason: obstacle?.reason ?? "", message: obstacle?.message ?? "")
    }
    let startsWithNode = history.lastExit != nil && !hasRun(view) && !isStartedByHand && view.inFlight == nil
    if startsWithNode, let progress = StartGate.obstacle(in: view) { return progress }
    if let earlier = view.parent?.turn?.startsAfter, !hasRun(view), view.inFlight == nil {
      return Progress(phase: "Pending", reason: "Waiting", message: "waiting for container \(earlier)")
    }
    switch spec.references.version(in: view) {
    case .missing(let reference): return Progress(phase: "Pending", waitingFor: reference)
    case .known(let version):
      if view.inFlight == nil {
        (history.variablesVersion, history.filesVersion) = (version, view.parent?.filesVersion)
      }
    }
    plan.command = CellCommand.startProcess(declared.workload, declared.key, cell: cell, spec)
    if let failure = view.failure { return Progress(phase: "Pending", failure) }
    return Progress(phase: "Starting", reason: "Starting", message: "the node is starting it")
  }

  private func decideDeletion(_ process: ProcessObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    plan.isTransient = view.failure == nil
    if let process {
      plan.command =
        process.isRunning ? stop(process, view) : CellCommand.removeProcess(declared.workload, cell: process.cell)
    } else {
      plan.isReleased = view.inFlight == nil
    }
    return Progress(phase: "Terminating", reason: "Deleted", message: view.failure?.failure.message ?? "")
  }

  private mutating func status(
    _ progress: Progress, _ process: ProcessObservation?, _ view: WorkloadView
  ) -> JSONObject {
    let phase = progress.phase
    var status = V1.Process.Status()
    if let run = process.flatMap({ $0.isRunning ? $0.run : nil }) {
      status = .init(pid: run.pid, startedAt: run.startedAt)
    } else if let exit = history.lastExit, ["BackOff", "Completed", "Failed"].contains(phase) {
      status = .init(
        startedAt: exit.startedAt, finishedAt: exit.finishedAt, exitCode: exit.exitCode, signal: exit.signal,
        limit: exit.limit)
    }
    if let dropped = process?.droppedOutputBytes, dropped > 0 { status.droppedOutputBytes = dropped }
    status.restarts = history.restarts
    if history.outOfMemoryKills > 0 { status.outOfMemoryKills = history.outOfMemoryKills }
    if phase == "BackOff" { status.nextRestartAt = history.nextRestartAt }
    status.lastExit = history.lastExit
    status.history = history.saved
    return declared.status(progress, isReady: phase == "Running", tellsUpdated: false, view, members: status.object)
  }
}
