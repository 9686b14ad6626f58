import Control
import JSON
import Model

package struct AgentCommand: NodeCommand {
  package var workload: WorkloadID
  /// Takes the next step towards it; `nil`: erases the agent.
  var resource: Resource?
  var dependencies = DependencyStatus()

  package var name: String { isRemoval ? "erase" : "advance" }
  package var isRemoval: Bool { resource == nil }
  package var starter: String? { nil }
}

struct AgentObservation: WorkloadObservation {
  var workload: WorkloadID
  var observed: ObservedState
  /// By a monotonic clock.
  var time: Int64
  /// For the status.
  var members: JSONObject

  var isRunning: Bool { observed.isUp }
  var removal: any NodeCommand { AgentCommand(workload: workload) }
  func isOlder(than other: Self) -> Bool { time < other.time }
}

/// ``Lifecycle`` in the terms of the control loop.
struct AgentCore: WorkloadCore {
  private var declared: Declared<AgentSpec>

  init(resource: Resource) { declared = Declared(resource) }

  mutating func update(_ resource: Resource) { declared.update(resource) }

  var summary: WorkloadSummary {
    WorkloadSummary(
      workload: declared.workload, isDeleting: declared.isDeleting, isRunning: false,
      memoryLimit: declared.spec?.size.memoryBytes)
  }

  var references: [ResourceKey] { declared.spec?.dependencies.resources(of: declared.key.owner) ?? [] }

  mutating func plan(_ view: WorkloadView) -> Plan {
    let seen = view.observation as? AgentObservation
    var (plan, progress) = (Plan(), declared.invalid)
    if declared.isDeleting {
      progress = plan.delete(view)
    } else if let spec = declared.spec {
      var desired = spec.desired
      desired.generation = view.resource.metadata.generation
      var observed = seen?.observed ?? ObservedState()
      observed.dependencies.update(spec, view)
      let lifecycle = Lifecycle(desired, observed, at: view.now)
      if lifecycle.step != nil || observed.dependencies != seen?.observed.dependencies {
        plan.command = AgentCommand(
          workload: declared.workload, resource: view.resource, dependencies: observed.dependencies)
      }
      (plan.wakeAt, plan.isTransient) = (
        lifecycle.reviewAt, seen == nil || (!lifecycle.isSettled && lifecycle.state != .error)
      )
      progress = Progress(
        phase: lifecycle.state.phase, reason: lifecycle.obstacle?.reason ?? lifecycle.state.phase,
        message: lifecycle.message(observed),
        isUpdated: lifecycle.isSettled)
    }
    assert(!plan.isReleased || declared.isDeleting, "only a deleted agent is released")
    plan.status = declared.status(
      progress, isReady: ["Running", "Idle"].contains(progress.phase), view, members: seen?.members ?? [:])
    return plan
  }
}

extension Lifecycle {
  static let silence = "the runtime has not been healthy for \(missedHeartbeatsMax) heartbeats"

  package func message(_ observed: ObservedState) -> String {
    if let obstacle { return obstacle.message }
    return switch observed.step ?? step {
    case .kill: Self.silence
    case _ where state == .error: observed.fault?.message ?? Self.silence
    case .create: "creating its sandbox"
    case .start: "starting its runtime"
    case .hibernate: "saving its memory"
    case .stop: "ending its processes"
    case .rollBack: "rolling back"
    default: ""
    }
  }
}
