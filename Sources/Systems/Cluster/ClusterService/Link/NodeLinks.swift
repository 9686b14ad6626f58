import Async
import JSON
import Model
import NodeProtocol
import Synchronization
import Tunnels

/// A session, as far as streams are opened over it.
protocol StreamOpener: AnyObject, Sendable {
  func open<Value: Sendable>(
    _ open: Link.Open, _ body: @Sendable (any Tunnel) async throws -> Value
  ) async throws -> Value
}

/// The handlers of streams, and the sessions over which streams are opened.
final class NodeLinks: Links {
  private let handlers = Mutex<[String: Handler]>([:])
  /// By the names of nodes; the leader has the empty one.
  private let sessions = Monitor<[String: any StreamOpener]>([:])

  /// How often the leader has said that this node is not in the cluster.
  let removals = Monitor(0)

  func handle(_ purpose: String, _ handler: @escaping Handler) { handlers.withLock { $0[purpose] = handler } }

  func open<Value: Sendable>(
    _ purpose: String, _ request: JSON, to peer: Peer, _ body: @Sendable (any Tunnel) async throws -> Value
  ) async throws -> Value {
    guard let session = sessions.value[Self.name(peer)] else { throw peer.notConnected }
    let bytes = request.bytes()
    // A message above the limit of gRPC would end the whole session.
    guard bytes.count <= 2 << 20 else { throw APIError(.tooLarge, "the request for \(peer.title) is above 2 MiB") }
    return try await session.open(Link.Open(purpose: purpose, request: bytes), body)
  }

  func set(_ session: (any StreamOpener)?, to peer: Peer) { sessions.update { $0[Self.name(peer)] = session } }

  func untilRemoved() async throws {
    let seen = removals.value
    try await removals.wait { $0 != seen }
  }

  func isConnected(to peer: Peer) -> Bool { sessions.value[Self.name(peer)] != nil }

  func untilConnected(to peer: Peer) async throws { try await sessions.wait { $0[Self.name(peer)] != nil } }

  func serve(_ stream: LinkStream, _ open: Link.Open, of peer: Peer) async throws {
    let handler = handlers.withLock { $0[open.purpose] }
    try await stream.serve { tunnel in
      guard let handler else {
        throw APIError(
          .unimplemented, "the other node's version cannot do this (\(open.purpose.prefix(80))); update it")
      }
      guard let request = try? JSON.parse(open.request) else { throw APIError.invalid("request", "is not JSON") }
      try await handler(peer, request, tunnel)
    }
  }

  private static func name(_ peer: Peer) -> String {
    switch peer {
    case .leader: ""
    case .worker(let name), .follower(let name): name
    }
  }
}
