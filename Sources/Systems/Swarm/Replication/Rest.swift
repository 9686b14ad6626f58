import Consensus
import Net

/// Whether a member sends heartbeats and its status. An idle swarm stops both; see `docs/internals/consensus.md`.
struct Rest {
  /// Only after this time do members notice one whose process hangs while its kernel still answers.
  static let durationMax = Duration.seconds(20)

  private let parameters: Parameters
  /// `nil` while it is awake.
  private var since: MonotonicInstant?
  /// When the application needs the time again; `nil` unless the last thing that has happened was a heartbeat.
  private(set) var end: MonotonicInstant?

  init(_ parameters: Parameters) { self.parameters = parameters }

  var isResting: Bool { since != nil }

  /// All members execute a heartbeat at about the same time, so they also begin and end their rests together.
  mutating func noteHeartbeat(at now: MonotonicInstant, idleTime: Duration) {
    end = now + min(idleTime, Self.durationMax)
  }

  /// It then stays awake until after the next heartbeat.
  mutating func interrupt() {
    since = nil
    end = nil
  }

  /// Whether the application can do without the next heartbeat.
  func isAllowed(at now: MonotonicInstant) -> Bool {
    end.map { $0 > now + .milliseconds(parameters.heartbeat) } ?? false
  }

  mutating func begin(at now: MonotonicInstant) { since = now }

  /// A status that comes just after the rest has begun is of a peer that is about to rest, too.
  func ignoresStatus(at now: MonotonicInstant) -> Bool {
    since.map { now - $0 < .milliseconds(parameters.statusInterval) } ?? false
  }
}
