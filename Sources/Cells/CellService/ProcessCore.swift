import Control
import JSON
import Model

/// Decides the next step for one process.
///
/// Phases: `Pending` (waits for its cell), `Starting`, `Running`, `BackOff` (waits before a restart), `Completed`,
/// `Failed`, `Terminating`.
struct ProcessCore: WorkloadCore {
  private var declared: Declared<ProcessSpec>
  private var history: ProcessHistory
  private var isRunning = false
  private var hasEnded = false

  init(resource: Resource) {
    declared = Declared(resource)
    history = ProcessHistory(status: resource.status)
  }

  mutating func update(_ resource: Resource) { declared.update(resource) }

  mutating func runFailed(_ failure: NodeFailure, at now: Timestamp) -> Bool {
    guard let spec = declared.spec else { return false }
    history.noteFailedStart(failure, spec, at: now)
    return true
  }

  var summary: WorkloadSummary {
    WorkloadSummary(
      workload: declared.workload, isDeleting: declared.isDeleting, hosting: .ready, isRunning: isRunning,
      hasEnded: hasEnded,
      restarts: history.restarts, memoryLimit: declared.spec?.limits.memoryBytes)
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    let process = view.observation as? ProcessObservation
    history.absorb(process, declared.spec, cellMemoryLimit: view.parent?.memoryLimit)
    if process == nil, history.current != nil, view.inFlight == nil {
      history.noteLoss(declared.spec, at: view.now)
    }
    var plan = Plan()
    let progress = decide(process, view, &plan)
    isRunning = process?.isRunning ?? false
    // Only when it is stored, so that watchers see how it ended.
    hasEnded = ["Completed", "Failed"].contains(progress.phase) && view.resource.phase == progress.phase
    history.isStopping = false
    switch (view.inFlight ?? plan.command) as? CellCommand {
    case .stopProcess: history.isStopping = true
    case .startProcess: isRunning = true
    default: break
    }
    plan.status = status(progress, process, view)
    return plan
  }

  private func decide(_ process: ProcessObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    if declared.isDeleting { return decideDeletion(process, view, &plan) }
    guard let spec = declared.spec else { return declared.invalid }
    guard let running = process.flatMap({ $0.isRunning ? $0 : nil }) else {
      return decideWithoutRun(spec, view, &plan)
    }
    if let obstacle = obstacle(view), obstacle.endsRuns {
      plan.command = CellCommand.stopProcess(declared.workload, cell: running.cell, spec.stop)
      plan.isTransient = true
      return Progress(phase: "Pending", reason: obstacle.reason, message: obstacle.message)
    }
    if !spec.describes(running.fingerprint) || running.cell != view.parent?.workload {
      plan.command = CellCommand.stopProcess(declared.workload, cell: running.cell, spec.stop)
      plan.isTransient = view.failure == nil
      return Progress(
        phase: "Starting", reason: "SpecChanged", message: "restarting it with the changed specification")
    }
    let dropped = running.droppedOutputBytes
    return Progress(
      phase: "Running", reason: "Running",
      message: dropped > 0 ? "\(dropped) bytes of output were lost because the log could not be written" : "")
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
      let problem = view.parent.map(\.problem) ?? ""
      return Obstacle(
        reason: "CellNotReady", message: "the cell is not ready yet" + (problem.isEmpty ? "" : ": \(problem)"))
    case .paused: return Obstacle(reason: "CellPaused", message: "the cell is paused")
    case .ready: return nil
    }
  }

  private func decideWithoutRun(_ spec: ProcessSpec, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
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
    plan.isTransient = view.failure == nil
    guard let cell = view.parent?.workload, obstacle(view) == nil else {
      let obstacle = obstacle(view)
      plan.isTransient = true
      return Progress(phase: "Pending", reason: obstacle?.reason ?? "", message: obstacle?.message ?? "")
    }
    plan.command = CellCommand.startProcess(declared.workload, declared.key, cell: cell, spec)
    if let failure = view.failure { return Progress(phase: "Pending", failure) }
    return Progress(phase: "Starting", reason: "Starting", message: "the node is starting it")
  }

  private func decideDeletion(_ process: ProcessObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    plan.isTransient = view.failure == nil
    if let process {
      plan.command =
        process.isRunning
        ? CellCommand.stopProcess(declared.workload, cell: process.cell, declared.spec?.stop ?? StopRule())
        : .removeProcess(declared.workload, cell: process.cell)
    } else {
      plan.isReleased = view.inFlight == nil
    }
    return Progress(phase: "Terminating", reason: "Deleted", message: view.failure?.failure.message ?? "")
  }

  private mutating func status(
    _ progress: Progress, _ process: ProcessObservation?, _ view: WorkloadView
  ) -> JSONObject {
    let phase = progress.phase
    var members: JSONObject = [:]
    if let run = process.flatMap({ $0.isRunning ? $0.run : nil }) {
      members["pid"] = .integer(run.pid)
      members["startedAt"] = .string(run.startedAt.description)
    } else if let exit = history.lastExit, ["BackOff", "Completed", "Failed"].contains(phase) {
      if let run = exit.run { members["startedAt"] = .string(run.startedAt.description) }
      members["finishedAt"] = .string(exit.finishedAt.description)
      if let code = exit.exitCode { members["exitCode"] = .integer(Int64(code)) }
      if let signal = exit.signal { members["signal"] = .string(SignalName.name(signal)) }
      members["limit"] = exit.limitJSON
    }
    if let dropped = process?.droppedOutputBytes, dropped > 0 { members["droppedOutputBytes"] = .integer(dropped) }
    members["restarts"] = .integer(history.restarts)
    if phase == "BackOff", let next = history.nextRestartAt { members["nextRestartAt"] = .string(next.description) }
    members["lastExit"] = history.lastExit?.json
    members["history"] = history.json
    return declared.status(progress, isReady: phase == "Running", tellsUpdated: false, view, members: members)
  }
}
