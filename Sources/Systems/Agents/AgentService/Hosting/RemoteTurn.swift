import Async
import JSON
import Model
import Net
import WebSocket

/// One turn that the node has asked a runtime for. The agent stays awake for as long as this exists.
package final class RemoteTurn: Sendable {
  /// An entry of the record holds JSON from outside some levels down.
  private static let limits = JSONLimits(depthMax: 96)

  package let lease: Lease
  private let socket: WebSocket
  private let request: JSON

  /// - Parameter prompt: a message of the stream protocol.
  package init(_ prompt: JSON, to agent: Agent, on loop: EventLoop) async throws {
    let (target, port) =
      await agent.spec.servesItself ? ("/stream", RuntimeLink.foreignPort) : ("/record", RuntimeLink.port)
    let (lease, socket) = try await agent.open(on: loop) { try await $0.socket(target, port: port) }
    lease.atRelease { socket.abort() }
    (self.lease, self.socket, request) = (lease, socket, prompt["request_id"] ?? "")
    // `next` tells why it has failed.
    try await lease.run { try? await socket.send(prompt.text()) }
  }

  /// The next event: an entry of the record, or a message of an agent that serves itself. Call it within `lease.run`.
  package func next() async throws -> JSON {
    guard case .text(let line)? = try? await socket.receive(), let event = try? JSON.parse(line, limits: Self.limits)
    else {
      try Task.checkCancellation()
      throw APIError.unavailable("the runtime has ended the turn without an answer")
    }
    return event
  }

  /// Otherwise the turn goes on when nobody listens.
  package func cancel() {
    Task {
      // A runtime that is gone or deaf cannot be told.
      try? await within(.seconds(10)) {
        try await shieldedFromCancellation {
          try await self.socket.send((["type": "cancel", "request_id": self.request] as JSON).text())
          await self.socket.close()
        }
      }
      socket.abort()
    }
  }
}
