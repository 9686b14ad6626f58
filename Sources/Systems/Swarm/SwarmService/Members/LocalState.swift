import Governance
import JSON

/// The newest state of a swarm on this node, and whether the other members may have gone on without it.
struct LocalState: Sendable {
  let state: SwarmState
  let isStale: Bool

  /// Returns an answer that was made from this state, with the field `stale` if that applies.
  func marking(_ answer: JSON) -> JSON {
    isStale ? answer.with(["stale": .bool(true)]) : answer
  }
}
