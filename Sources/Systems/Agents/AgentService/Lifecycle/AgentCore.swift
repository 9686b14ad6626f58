import Control
import JSON
import Model

package struct AgentCommand: NodeCommand {
  package var workload: WorkloadID
  /// Takes the next step towards it; `nil`: erases the agent.
  var resource: Resource?
  var supply = Supply()

  package var name: String { isRemoval ? "erase" : "advance" }
  package var isRemoval: Bool { resource == nil }
  package var starter: String? { nil }
}

struct AgentObservation: WorkloadObservation {
  var workload: WorkloadID
  var facts: Facts
  /// By a monotonic clock.
  var time: Int64
  /// For the status.
  var members: JSONObject

  var isRunning: Bool { facts.isUp }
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
      var wish = spec.wish
      wish.generation = view.resource.metadata.generation
      var facts = seen?.facts ?? Facts()
      facts.supply.update(spec, view)
      let life = Lifecycle(wish, facts, at: view.now)
      if life.step != nil || facts.supply != seen?.facts.supply {
        plan.command = AgentCommand(workload: declared.workload, resource: view.resource, supply: facts.supply)
      }
      (plan.wakeAt, plan.isTransient) = (life.reviewAt, seen == nil || (!life.isSettled && life.state != .error))
      progress = Progress(
        phase: life.state.phase, reason: life.obstacle?.reason ?? life.state.phase, message: life.message(facts),
        isUpdated: life.isSettled)
    }
    plan.status = declared.status(
      progress, isReady: ["Running", "Idle"].contains(progress.phase), view, members: seen?.members ?? [:])
    return plan
  }
}

extension Lifecycle {
  static let silence = "the runtime has not been healthy for \(missedHeartbeatsMax) heartbeats"

  package func message(_ facts: Facts) -> String {
    if let obstacle { return obstacle.message }
    return switch facts.step ?? step {
    case .kill: Self.silence
    case _ where state == .error: facts.fault?.message ?? Self.silence
    case .create: "creating its sandbox"
    case .start: "starting its runtime"
    case .hibernate: "saving its memory"
    case .stop: "ending its processes"
    case .rollBack: "rolling back"
    default: ""
    }
  }
}
