import Automata

/// What the restart policy needs to know about an automaton: when it was started, and when and why it failed. Times are
/// in milliseconds since 1970.
struct FailureHistory {
  /// When the automaton was last started.
  private(set) var beganAt: Int64
  /// When a script error stopped the automaton, or `nil` if it is not stopped by one.
  private(set) var failedAt: Int64?
  /// The latest script error, which need not have stopped the automaton.
  var lastError: ScriptFailure?

  init(beganAt: Int64) { self.beganAt = beganAt }

  init(_ record: SnapshotRecord) {
    beganAt = record.beganAt
    failedAt = record.failedAt
    lastError = record.lastError
  }

  /// Forgets the failure before the automaton is started again, so that an error during that start counts as a new one.
  mutating func clearFailure() { failedAt = nil }

  mutating func noteStart(at now: Int64) { beganAt = now }

  /// Returns whether a script error has stopped the engine since the last call of `update`.
  func hasJustFailed(_ engine: Engine) -> Bool { engine.execution == .error && failedAt == nil }

  /// Notes whether a script error has stopped the engine.
  ///
  /// - Parameter origin: the time at which the engine's clock was 0.
  mutating func update(from engine: Engine, origin: Int64) {
    if hasJustFailed(engine) { failedAt = origin + max(0, engine.now) }
    if engine.execution != .error { failedAt = nil }
  }
}
