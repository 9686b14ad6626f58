import AgentsSchema
import Async
import Model
import Net
import Synchronization
import WebSocket

/// Keeps an agent awake for as long as it exists.
package final class Lease: Sendable {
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

  /// A response that holds the lease may never be sent.
  func atRelease(_ cleanUp: @escaping @Sendable () -> Void) { cleanUps.withLock { $0.append(cleanUp) } }

  package func release() async { await agent.releaseLease(number) }

  func untilEnded() async throws -> StreamEnd {
    try await shieldedFromCancellation { [ending] in await ending.value } ?? .closed
  }

  /// A machine that is gone closes no connection, so work on one is cancelled.
  package func run<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
    try await race(work) { throw APIError.unavailable(try await self.untilEnded().reason) }
  }
}

extension APIError {
  package static func unavailable(_ reason: String) -> APIError {
    APIError(.unavailable, reason, field: PlatformAdapter.agentField)
  }
}
