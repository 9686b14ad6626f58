import CommonSchema
import Control
import DevicesSchema
import JSON
import Model

extension Resource {
  /// A status with what all kinds have.
  func status(
    _ phase: String, _ reason: String, _ message: String, isReady: Bool = false, isRolledBack: Bool = false,
    _ members: JSON = [:], at now: Timestamp
  ) -> JSON {
    var status = V1.ResourceStatus(members)
    status.phase = phase
    status.reason = reason
    status.message = message
    status.observedGeneration = metadata.generation
    status.conditions = commonStatus.conditions
    status.conditions.set("Ready", isReady, reason: reason, message: message, at: now)
    if isRolledBack { status.conditions.set("Updated", false, reason: "RolledBack", message: message, at: now) }
    return status.json
  }
}

extension RolloutCore {
  /// Its size does not depend on the number of devices.
  func status(of rollout: Resource, at now: Timestamp) -> JSON {
    var devices: Members<Int64> = ["total": Int64(members.count), "failed": Int64(tally.failed)]
    for state in Member.State.allCases { devices[state.rawValue.lowercased()] = Int64(tally[state]) }
    let stages = tally.stages.enumerated().map { index, stage in
      V1.Rollout.Status.Stage(
        size: Int64(head.targets[index] - (index > 0 ? head.targets[index - 1] : 0)), updating: Int64(stage.updating),
        updated: Int64(stage.updated), failed: Int64(stage.failed), reverted: Int64(stage.reverted))
    }
    let fields = V1.Rollout.Status(
      version: head.release.version, stage: Int64(head.stage + 1),
      progress: "\(tally[.updated])/\(head.targets.last ?? 0)",
      devices: devices, stages: stages, startedAt: head.startedAt, finishedAt: head.finishedAt)
    let isPaused = head.phase == .running && spec.isPaused
    return rollout.status(
      isPaused ? "Paused" : head.phase.rawValue, isWithdrawn ? head.reason : isPaused ? "Paused" : head.phase.rawValue,
      message, isReady: head.phase == .completed, isRolledBack: isWithdrawn, fields.json, at: now)
  }

  private var message: String {
    func list(_ counts: KeyValuePairs<String, Int>) -> String {
      counts.enumerated().filter { $0.offset == 0 || $0.element.value > 0 }
        .map { "\($0.element.value) \($0.element.key)" }.joined(separator: ", ")
    }
    if isWithdrawn {
      return head.cause + "; "
        + list([
          "back on their earlier firmware": tally[.reverted], "still to be rolled back": tally[.reverting],
          "cannot be rolled back": tally[.stranded],
        ])
    }
    let isRunning = head.phase == .running
    return (isRunning ? "stage \(head.stage + 1) of \(head.targets.count): " : "")
      + list([
        "updated": tally[.updated], "updating": tally.updating, "failed": tally.failed,
        "had it already": tally[.current], "skipped": tally[.skipped], "away": away,
        "not ready or outside of their maintenance window": delayedCount,
      ]) + (!isRunning && tally.failed > tolerance ? "; no further device is updated until you raise maxFailures" : "")
  }
}
