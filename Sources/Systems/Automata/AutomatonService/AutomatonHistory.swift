import AutomataSchema
import Control
import JSON
import Model

/// The input of an automaton's restart policy: how often script errors have stopped it. Each stop counts once, however
/// often it is reported.
struct AutomatonHistory: Sendable, Equatable {
  /// Restarts since the last change of the specification.
  private(set) var restarts: Int64 = 0
  /// Consecutive stops by an error, without a long run in between.
  private(set) var quickEnds: Int64 = 0
  private(set) var failedAt: Timestamp?
  private(set) var nextRestartAt: Timestamp?
  private var fingerprint: Fingerprint?

  enum Verdict: Equatable {
    case restart
    case wait(until: Timestamp)
    /// It is not restarted; `isLimit` if the maximum number of restarts is reached.
    case failed(isLimit: Bool)
  }

  init(status json: JSON) {
    let status = V1.Automaton.Status(json)
    restarts = status.restarts
    quickEnds = status.history?.quickEnds ?? 0
    failedAt = status.history?.failedAt
    fingerprint = status.history?.fingerprint.map(Fingerprint.init(text:))
    nextRestartAt = status.nextRestartAt
  }

  /// What a restarted daemon continues from; `nil` if there is no history.
  var saved: V1.Automaton.Status.History? {
    quickEnds > 0 ? .init(quickEnds: quickEnds, failedAt: failedAt, fingerprint: fingerprint?.text) : nil
  }

  mutating func absorb(_ automaton: AutomatonObservation, _ spec: AutomatonSpec) {
    if automaton.fingerprint != fingerprint {
      self = AutomatonHistory(status: [:])
      fingerprint = automaton.fingerprint
    }
    guard let end = automaton.failedAt else {
      nextRestartAt = nil
      return
    }
    guard end != failedAt else { return }
    failedAt = end
    quickEnds = spec.restart.quickEnds(quickEnds, lived: end - automaton.beganAt)
    nextRestartAt = spec.restart.restartAt(end, quickEnds: quickEnds)
  }

  func verdict(_ rule: RestartRule, at now: Timestamp) -> Verdict {
    guard rule.policy != .never, rule.allows(quickEnds: quickEnds) else {
      return .failed(isLimit: rule.policy != .never)
    }
    guard let nextRestartAt, rule.isWaiting(until: nextRestartAt, at: now) else { return .restart }
    return .wait(until: nextRestartAt)
  }

  mutating func noteRestart() { restarts += 1 }
}
