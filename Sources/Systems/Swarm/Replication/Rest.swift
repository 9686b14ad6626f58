import Consensus
import Net

/// Tracks whether a member rests, which means that it sends no heartbeats and no status messages. The members of an idle
/// swarm rest; see `docs/internals/consensus.md`.
struct Rest {
  /// The longest rest. Only after it do members notice a peer whose process hangs while its kernel still answers.
  static let durationMax = Duration.seconds(20)

  private let parameters: Parameters
  /// When the current rest began, or `nil` while the member is awake.
  private var start: MonotonicInstant?
  /// When a rest must end at the latest. It is `nil` unless the last thing that happened was a heartbeat.
  private(set) var end: MonotonicInstant?

  init(_ parameters: Parameters) { self.parameters = parameters }

  var isResting: Bool { start != nil }

  /// Plans the end of the next rest. All members execute a heartbeat at about the same time, so they also begin and end
  /// their rests together.
  ///
  /// - Parameter idleTime: how long the application can do without heartbeats.
  mutating func noteHeartbeat(at now: MonotonicInstant, idleTime: Duration) {
    end = now + min(idleTime, Self.durationMax)
  }

  /// Ends the current rest, and allows no other until after the next heartbeat.
  mutating func interrupt() {
    start = nil
    end = nil
  }

  /// Returns whether the application can do without the next heartbeat.
  func isAllowed(at now: MonotonicInstant) -> Bool {
    guard let end else { return false }
    return end > now + .milliseconds(parameters.heartbeat)
  }

  mutating func begin(at now: MonotonicInstant) {
    assert(end != nil, "a rest begins only after a heartbeat has planned its end")
    start = now
  }

  /// Returns whether the rest has only just begun. A status message then comes from a peer that is about to rest too.
  func ignoresStatus(at now: MonotonicInstant) -> Bool {
    guard let start else { return false }
    return now - start < .milliseconds(parameters.statusInterval)
  }
}
