import Control
import JSON
import Model

/// Decides what to do about one app. The node itself restarts apps and rolls them back; this core makes sure that the
/// node has the specification, and derives the resource's status.
///
/// Phases: `Pending`, `Installed` (never started), `Starting`, `Running`, `Stopping`, `Stopped` (by a user or `spec.stopped`),
/// `Completed` (it ended with code 0), `BackOff` (it failed and will be restarted), `Failed`, `Terminating`.
struct AppControlCore: WorkloadCore {
  private var declared: Declared<AppSpec>
  private var isRunning = false

  init(resource: Resource) { declared = Declared(resource) }

  mutating func update(_ resource: Resource) { declared.update(resource) }

  var summary: WorkloadSummary {
    WorkloadSummary(
      workload: declared.workload, isDeleting: declared.isDeleting, hosting: .notYet, isRunning: isRunning,
      restarts: 0, memoryLimit: declared.spec?.quotas.map { Int64($0.memoryBytesMax) })
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    let app = view.observation as? AppObservation
    isRunning = app?.state == .running
    var plan = Plan()
    var progress = decide(app, view, &plan)
    if let failure = view.failure, !declared.isDeleting {
      progress = Progress(phase: app == nil ? "Failed" : progress.phase, failure)
    }
    plan.status = declared.status(
      progress, isReady: progress.phase == "Running", view, members: app?.details ?? [:])
    return plan
  }

  private func decide(_ app: AppObservation?, _ view: WorkloadView, _ plan: inout Plan) -> Progress {
    if declared.isDeleting {
      if app != nil { plan.command = AppCommand.removeApp(declared.workload) }
      plan.isReleased = app == nil && view.inFlight == nil
      plan.isTransient = view.failure == nil
      return Progress(phase: "Terminating", reason: "Deleted", message: view.failure?.failure.message ?? "")
    }
    guard let spec = declared.spec else { return declared.invalid }
    guard let app, app.fingerprint == spec.fingerprint, app.isDisabled == spec.isStopped, !app.isSetAside else {
      plan.command = AppCommand.applyApp(declared.workload, declared.key, spec)
      plan.isTransient = true
      return Progress(
        phase: app?.phase ?? "Pending", reason: "Installing", message: "the node is applying the specification",
        isUpdated: false)
    }
    if let rollback = app.rollback {
      return Progress(phase: app.phase, reason: "RolledBack", message: rollback, isUpdated: false)
    }
    return progress(app)
  }

  private func progress(_ app: AppObservation) -> Progress {
    let start = "\"aether app start \(declared.key.name)\" starts it"
    switch app.state {
    case .running: return Progress(phase: app.phase, reason: "Running")
    case .installed: return Progress(phase: app.phase, reason: "NotStarted", message: start)
    case .starting: return Progress(phase: app.phase, reason: "Starting", message: "the node is starting it")
    case .stopping: return Progress(phase: app.phase, reason: "Stopping", message: "the node is stopping it")
    case .stopped where app.isDisabled:
      return Progress(phase: app.phase, reason: "Stopped", message: "spec.stopped is set; \(start)")
    case .stopped: return Progress(phase: app.phase, reason: "Stopped", message: "it was stopped; \(start)")
    case .completed: return Progress(phase: app.phase, reason: "Completed", message: "it exited with code 0")
    case .backOff: return Progress(phase: app.phase, reason: "Crashed", message: app.failure)
    case .failed: return Progress(phase: app.phase, reason: "Crashed", message: "\(app.failure); \(start)")
    }
  }
}
