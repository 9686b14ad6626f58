import Governance
import JSON
import Synchronization

/// Tells whether a batch that a member has executed may give its node something to do. Most do not: the primary of an
/// idle swarm proposes empty ones, which carry the time.
final class Agenda: Sendable {
  /// What matters of the state after the last batch; `nil` if there was work then.
  private let idleState = Mutex<[JSON]?>(nil)

  func hasNews(in state: SwarmState) -> Bool {
    let hasWork = state.needsLoads || state.open.contains { $0.phase == .validating || $0.phase == .executing }
    let marks: [JSON] = [.count(state.events.last?.number ?? 0)]
    let now = hasWork ? nil : marks + state.charter.seats.map(\.json)
    return idleState.withLock { exchange(&$0, with: now) } != now || hasWork
  }
}
