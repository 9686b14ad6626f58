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
    /// It can do without the runtime, and repair that.
    case command
  }

  package let agent: Agent
  package let link: RuntimeLink
  private let number: Int
  private let cleanUps = Mutex<[@Sendable () -> Void]>([])
  private let ending: Task<StreamEnd?, Never>

  fileprivate init(_ agent: Agent, _ link: RuntimeLink, _ number: Int, _ ends: AsyncStream<StreamEnd>) {
    (self.agent, self.link, self.number) = (agent, link, number)
    ending = Task { await ends.first { _ in true } }
  }

  deinit {
    for cleanUp in cleanUps.withLock({ $0 }) { cleanUp() }
    Task { [agent, number] in await agent.release(number) }
  }

  /// A response that holds the lease may never be sent.
  func atRelease(_ cleanUp: @escaping @Sendable () -> Void) { cleanUps.withLock { $0.append(cleanUp) } }

  package func release() async { await agent.release(number) }

  func untilEnded() async throws -> StreamEnd { try await leavable { [ending] in await ending.value } ?? .closed }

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

/// Requests that need the runtime.
extension Agent {
  private static let streamsMax = 2048
  private static let wakeTime = Duration.seconds(60)

  /// Wakes the agent and opens something in it. A runtime that turns out to be gone is waited for once more.
  package nonisolated func open<Value: Sendable>(
    for purpose: Lease.Purpose = .request, on loop: EventLoop,
    _ body: @escaping @Sendable (RuntimeLink) async throws -> Value
  )
    async throws -> (Lease, Value)
  {
    var isFirst = true
    while true {
      let lease = try await lease(for: purpose, on: loop)
      do { return (lease, try await lease.run { try await body(lease.link) }) } catch {
        guard exchange(&isFirst, with: false), !Task.isCancelled else {
          throw APIError.unavailable("the runtime does not answer: \(error.reason)")
        }
        if error is NetError { await doubt() }
      }
    }
  }

  private func doubt() {
    facts.configuration = ""
    changed()
  }

  /// - Parameter wakes: otherwise an agent that hibernates refuses.
  package nonisolated func lease(for purpose: Lease.Purpose, wakes: Bool = true, on loop: EventLoop) async throws
    -> Lease
  {
    do {
      return try await within(Self.wakeTime) { try await self.awake(purpose, wakes, loop) }
    } catch let error as APIError where error.code == .requestTimeout {
      throw APIError.unavailable("agent \(key.name) is still starting; try again")
    }
  }

  private func awake(_ purpose: Lease.Purpose, _ wakes: Bool, _ loop: EventLoop) async throws -> Lease {
    guard facts.streams < Self.streamsMax else {
      throw APIError(.rateLimited, "the agent has \(Self.streamsMax) open streams", retryAfterSeconds: 1)
    }
    (facts.streams, facts.isEvicted) = (facts.streams + 1, false)
    defer {
      facts.streams -= 1
      changed()
    }
    repeat {
      if wish.goal == .hibernated, !wakes { throw APIError(.conflict, "agent \(key.name) is hibernating") }
      if wish.goal == .hibernated { try await request(.wake) { agent, _ in agent.wish.goal == .hibernated } }
      try await until {
        if isLeaving { throw gone }
        if case .session(let session) = purpose, sessions[session]?.isActive != true { throw Session.notActive }
        if wish.goal == .stopped {
          throw APIError(.conflict, "agent \(key.name) is stopped; aether agent start starts it")
        }
        if let obstacle = life.obstacle { throw APIError.unavailable(obstacle.message) }
        // After a single crash it is back in a moment.
        if wish.goal == .running, life.state == .error, let fault = facts.fault, fault.isLasting {
          if purpose == .command, facts.isUp, facts.step == nil { return true }
          throw APIError.unavailable(fault.message)
        }
        return wish.goal == .hibernated || (life.isSettled && facts.step == nil)
      }
    } while wish.goal == .hibernated
    serial += 1
    let (ends, end) = AsyncStream.makeStream(of: StreamEnd.self)
    leases[serial] = (purpose, end)
    facts.streams += 1
    if case .session(let session) = purpose { sessions[session]?.expiresAt = nil }
    noteSessions()
    var link = link
    link.loop = loop
    return Lease(self, link, serial, ends)
  }

  fileprivate func release(_ number: Int) {
    guard let (purpose, end) = leases.removeValue(forKey: number) else { return }
    end.finish()
    (facts.streams, facts.activeAt) = (facts.streams - 1, .now())
    if case .session(let session) = purpose, !leases.values.contains(where: { $0.purpose == purpose }) {
      sessions[session]?.expiresAt = .now() + min(Session.grace, fleet.settings.sessionTimeout)
    }
    noteSessions()
  }

  /// - Parameter purpose: `nil`: all.
  func endStreams(_ end: StreamEnd, for purpose: Lease.Purpose? = nil) {
    for lease in leases.values where lease.purpose == purpose ?? lease.purpose { lease.end.yield(end) }
  }
}
