import Control
import JSON
import Model

extension Resource {
  /// A status with what all kinds have.
  func status(
    _ phase: String, _ reason: String, _ message: String, isReady: Bool = false, isRolledBack: Bool = false,
    _ members: JSON = [:], at now: Timestamp
  ) -> JSON {
    var conditions = ConditionSet(status: status)
    conditions.set("Ready", isReady, reason: reason, message: message, at: now)
    if isRolledBack { conditions.set("Updated", false, reason: "RolledBack", message: message, at: now) }
    return members.with([
      "phase": .string(phase), "reason": .string(reason), "message": .string(message),
      "observedGeneration": .integer(metadata.generation), "conditions": conditions.json,
    ])
  }
}

extension RolloutCore {
  /// Its size does not depend on the number of devices.
  func status(of rollout: Resource, at now: Timestamp) -> JSON {
    func number(_ value: Int) -> JSON { .integer(Int64(value)) }
    var devices: JSONObject = ["total": number(members.count), "failed": number(tally.failed)]
    for state in Member.State.allCases { devices[state.rawValue.lowercased()] = number(tally[state]) }
    let stages = tally.stages.enumerated().map { index, stage -> JSON in
      [
        "size": number(head.targets[index] - (index > 0 ? head.targets[index - 1] : 0)),
        "updating": number(stage.updating), "updated": number(stage.updated), "failed": number(stage.failed),
        "reverted": number(stage.reverted),
      ]
    }
    var fields: JSONObject = [
      "version": .string(head.release.version), "stage": number(head.stage + 1),
      "progress": .string("\(tally[.updated])/\(head.targets.last ?? 0)"), "devices": .object(devices),
      "stages": .array(stages), "startedAt": .string(head.startedAt.description),
    ]
    fields["finishedAt"] = head.finishedAt.map { .string($0.description) }
    let isPaused = head.phase == .running && spec.isPaused
    return rollout.status(
      isPaused ? "Paused" : head.phase.rawValue, isWithdrawn ? head.reason : isPaused ? "Paused" : head.phase.rawValue,
      message, isReady: head.phase == .completed, isRolledBack: isWithdrawn, .object(fields), at: now)
  }

  private var message: String {
    func list(_ counts: KeyValuePairs<String, Int>) -> String {
      counts.enumerated().filter { $0.offset == 0 || $0.element.value > 0 }
        .map { "\($0.element.value) \($0.element.key)" }.joined(separator: ", ")
    }
    if isWithdrawn {
      return head.cause + "; "
        + list([
          "back on their earlier firmware": tally[.reverted], "still to be brought back": tally[.reverting],
          "cannot be brought back": tally[.stranded],
        ])
    }
    let isRunning = head.phase == .running
    return (isRunning ? "stage \(head.stage + 1) of \(head.targets.count): " : "")
      + list([
        "updated": tally[.updated], "updating": tally.updating, "failed": tally.failed,
        "had it already": tally[.current], "skipped": tally[.skipped], "away": away,
        "not ready or outside of their maintenance window": delayedCount,
      ])
  }
}
