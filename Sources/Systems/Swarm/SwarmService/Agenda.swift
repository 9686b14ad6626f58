import Governance
import JSON
import Synchronization

/// Tells whether a batch that a member has executed may give its node something to do. Most do not: the primary of an
/// idle swarm proposes empty ones, which carry the time.
final class Agenda: Sendable {
  /// The seats after the last batch; `nil` if there was work then.
  private let idleSeats = Mutex<[JSON]?>(nil)

  func hasNews(in state: SwarmState) -> Bool {
    let hasWork = state.open.contains { $0.phase == .validating || $0.phase == .executing }
    let seats = hasWork ? nil : state.charter.seats.map(\.json)
    return idleSeats.withLock { exchange(&$0, with: seats) } != seats || hasWork
  }
}
