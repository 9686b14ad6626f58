import CommonSchema
import JSON
import Model

/// Keeps the control loop from running a resource while that moves between nodes.
public struct Hold: Sendable, Equatable {
  /// The reason in the status of a held resource that has come to rest.
  public static let reason = "Moving"

  /// Whether its workload is ended and removed, as for a deletion. Otherwise the loop sends no command at all: the
  /// workload has data, and its system stops it.
  public var removesWork: Bool
  public var message: String
  var delaysDeletion = true

  public init(removesWork: Bool, message: String) { (self.removesWork, self.message) = (removesWork, message) }

  /// Whether another node can continue from this status: it tells how the last run has ended.
  public static func isFinal(_ status: JSON) -> Bool { V1.ResourceStatus(status).reason == reason || hasEnded(status) }

  fileprivate static func hasEnded(_ status: JSON) -> Bool {
    ["Completed", "Failed"].contains(V1.ResourceStatus(status).phase)
  }
}

extension Entry {
  /// Plans for a resource that is held. Nothing is deleted or released, whatever its core asks for.
  mutating func plan(_ view: WorkloadView, under hold: Hold) -> Plan {
    var plan = Plan()
    var status = storedStatus
    isAtRest = inFlight == nil
    if hold.removesWork {
      var leaving = view.resource
      leaving.metadata.deletedAt = view.now
      core?.update(leaving)
      let wanted = core?.plan(view) ?? plan
      (plan.command, plan.wakeAt, status) = (wanted.command, wanted.wakeAt, .object(wanted.status))
      isAtRest = isAtRest && wanted.isReleased
      summary = core?.summary
      summary?.isDeleting = false
      summary?.isRunning = !isAtRest
    }
    if hold.removesWork, Hold.hasEnded(storedStatus) {
      status = storedStatus
    } else {
      let reason = isAtRest ? Hold.reason : "Halting"
      var held = V1.ResourceStatus(status)
      held.phase = "Pending"
      held.reason = reason
      held.message = hold.message
      held.conditions = V1.ResourceStatus(storedStatus).conditions
      held.conditions.set("Ready", false, reason: reason, message: hold.message, at: view.now)
      status = held.json
    }
    (plan.status, plan.isTransient) = (status.objectValue ?? [:], !isAtRest || !hold.removesWork)
    return plan
  }
}
