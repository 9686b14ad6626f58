import Async
import Synchronization

/// The turns that this node's agents are taking now. An agent takes one turn at a time.
final class ActiveTurns: Sendable {
  struct Turn: Sendable {
    let request: AgentRequest
    /// Whether the prompt has been sent. Until then, the Agent may still be changed or replaced.
    var isPrompted = false
    /// The outcome of a task, once the agent has given it with the tool `report`.
    var reportedOutcome: TaskOutcome?
  }

  private let turns = Mutex<[String: Turn]>([:])
  private let endedCount = Monitor(0)

  subscript(agent: String) -> Turn? { turns.withLock { $0[agent] } }

  /// Waits until the agent has no turn, and begins one. The caller must end it with ``end(of:)``.
  nonisolated(nonsending) func begin(_ request: AgentRequest, for agent: String) async throws {
    while case let seen = endedCount.value, !beginIfFree(request, for: agent) {
      try await endedCount.wait { $0 != seen }
    }
  }

  func markPrompted(_ agent: String) { turns.withLock { $0[agent]?.isPrompted = true } }

  func record(_ outcome: TaskOutcome, of agent: String) { turns.withLock { $0[agent]?.reportedOutcome = outcome } }

  func end(of agent: String) {
    let ended = turns.withLock { $0.removeValue(forKey: agent) }
    assert(ended != nil, "only a turn that has begun can end")
    endedCount.update { $0 += 1 }
  }

  private func beginIfFree(_ request: AgentRequest, for agent: String) -> Bool {
    turns.withLock { turns in
      guard turns[agent] == nil else { return false }
      turns[agent] = Turn(request: request)
      return true
    }
  }
}
