import JSON
import Model
import Synchronization
import Tunnels

/// The handlers of streams, and the sessions over which streams are opened.
final class NodeLinks: Links {
  private let handlers = Mutex<[String: Handler]>([:])

  func handle(_ purpose: String, _ handler: @escaping Handler) { handlers.withLock { $0[purpose] = handler } }

  func open<Value: Sendable>(
    _ purpose: String, _ request: JSON, to peer: Peer, _ body: @Sendable (any Tunnel) async throws -> Value
  ) async throws -> Value {
    throw APIError(.unavailable, "\(peer) is not connected", retryAfterSeconds: 1)
  }
}
