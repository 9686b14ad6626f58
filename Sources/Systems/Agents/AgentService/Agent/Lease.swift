import AgentsSchema
import Async
import Model
import Net
import Synchronization
import WebSocket

/// Keeps an agent awake for as long as it exists.
package final class Lease: Sendable {
  /// What the holder uses the agent for.
  package enum Purpose: Equatable {
    case request
    case session(String)
    case port
    /// A command needs no working runtime, so it can be used to repair one.
    case command
  }

  package let agent: Agent
  package let link: RuntimeLink
  private let number: Int
  private let cleanUps = Mutex<[@Sendable () -> Void]>([])
  /// Yields the reason when the holder must stop, or `nil` if the lease is released first.
  private let ending: Task<StreamEnd?, Never>

  init(_ agent: Agent, _ link: RuntimeLink, _ grant: LeaseTable.Grant) {
    self.agent = agent
    self.link = link
    number = grant.number
    ending = Task { await grant.ends.first { _ in true } }
  }

  deinit {
    for cleanUp in cleanUps.withLock({ $0 }) { cleanUp() }
    Task { [agent, number] in await agent.releaseLease(number) }
  }

  /// Registers a closure that runs when this object is deinitialised. A response that holds the lease may never be
  /// sent, and so cannot do the cleanup itself.
  func atRelease(_ cleanUp: @escaping @Sendable () -> Void) { cleanUps.withLock { $0.append(cleanUp) } }

  /// Stops keeping the agent awake, without waiting for this object to be deinitialised.
  package func release() async { await agent.releaseLease(number) }

  /// Waits until the agent ends the lease's streams, and returns the reason. That is `.closed` after a release.
  func untilEnded() async throws -> StreamEnd {
    try await shieldedFromCancellation { [ending] in await ending.value } ?? .closed
  }

  /// Runs `work`, and cancels it and throws if the lease ends first. A machine that is gone closes no connections, so
  /// the work would otherwise hang.
  package func run<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
    try await race(work) { throw APIError.unavailable(try await self.untilEnded().reason) }
  }
}

extension APIError {
  /// Returns the error for an agent that cannot take a request now.
  package static func unavailable(_ reason: String) -> APIError {
    APIError(.unavailable, reason, field: PlatformAdapter.agentField)
  }
}
