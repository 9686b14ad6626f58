import Async
import Control
import JSON
import Model
import Tunnels

/// Streams between a system on the leader and the same system on the other nodes.
extension Forwarding {
  /// Registers the leader's handler for streams with this purpose. The handler gets the name of the calling node.
  func accept(_ purpose: String, _ handler: @escaping @Sendable (String, JSON, any Tunnel) async throws -> Void) {
    links.handle(purpose) { peer, request, stream in
      guard let node = peer.nodeName else { throw APIError(.forbidden, "only the leader answers this") }
      try await handler(node, request, stream)
    }
  }

  func untilRemoved() async throws { try await links.untilRemoved() }

  /// Keeps a stream to the leader open and runs `body` on it, reconnecting whenever it ends. It returns when this node
  /// becomes the leader or the task is cancelled.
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
    // The subscription itself ends only by cancellation.
    try? await race(
      on: globalConcurrentExecutor, [subscription, { [membership] in _ = await membership.leadership() }])
  }
}
