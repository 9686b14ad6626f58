import Async
import Control
import JSON
import Model
import Tunnels

/// Streams between a system on the leader and the same system on the other nodes.
extension Forwarding {
  func accept(_ purpose: String, _ handler: @escaping @Sendable (String, JSON, any Tunnel) async throws -> Void) {
    links.handle(purpose) { peer, request, stream in
      guard let node = peer.nodeName else { throw APIError(.forbidden, "only the leader answers this") }
      try await handler(node, request, stream)
    }
  }

  func untilRemoved() async throws { try await links.untilRemoved() }

  func subscribe(_ purpose: String, _ request: JSON, _ body: @escaping @Sendable (any Tunnel) async throws -> Void)
    async
  {
    let subscription: Job = { [links] in
      while true {
        try await links.untilConnected(to: .leader)
        var pause = Duration.milliseconds(200)
        do { try await links.open(purpose, request, to: .leader, body) } catch {
          // The leader has an earlier version.
          if (error as? APIError)?.code == .unimplemented { pause = .seconds(2) }
        }
        try await Task.sleep(for: pause)
      }
    }
    // It ends only by cancellation.
    try? await race(
      on: globalConcurrentExecutor, [subscription, { [membership] in _ = await membership.leadership() }])
  }
}
