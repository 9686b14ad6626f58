import Governance
import JSON
import Synchronization

/// Tells whether a batch that a member has executed may give its node something to do. Most batches do not: the primary
/// of an idle swarm proposes empty ones, which only carry the time.
final class WorkDetector: Sendable {
  /// The parts of an idle swarm's state whose change calls for a round.
  private struct IdleState: Equatable {
    let lastEventNumber: UInt64
    let seats: [JSON]
  }

  /// The state after the last batch, or `nil` if there was work then.
  private let lastIdleState = Mutex<IdleState?>(nil)

  /// Returns whether there is work, or the state has changed since the last call.
  func needsRound(after state: SwarmState) -> Bool {
    let hasWork = state.needsLoads || state.open.contains { $0.phase == .validating || $0.phase == .executing }
    if hasWork {
      lastIdleState.withLock { $0 = nil }
      return true
    }
    let idleState = IdleState(lastEventNumber: state.events.last?.number ?? 0, seats: state.charter.seats.map(\.json))
    let previous = lastIdleState.withLock { exchange(&$0, with: idleState) }
    return previous != idleState
  }
}
