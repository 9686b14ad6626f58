import JSON
import Tunnels

/// Streams of bytes between the leader and the other nodes. Nodes dial the leader, whichever side opens a stream.
protocol Links: Sendable {
  typealias Handler = @Sendable (_ peer: Peer, _ request: JSON, _ stream: any Tunnel) async throws -> Void

  /// Opens a stream to the handler of `purpose` on the other side; it is closed when `body` ends.
  ///
  /// - Throws: ``APIError`` `unavailable` if that node is not connected, or the error of its handler.
  func open<Value: Sendable>(
    _ purpose: String, _ request: JSON, to peer: Peer, _ body: @Sendable (any Tunnel) async throws -> Value
  ) async throws -> Value
  func isConnected(to peer: Peer) -> Bool
  func untilConnected(to peer: Peer) async throws
  func untilRemoved() async throws
  /// Before links are started. The stream ends when the handler does.
  func handle(_ purpose: String, _ handler: @escaping Handler)
}

/// The other end of a link, as its certificate proves.
enum Peer: Sendable, Equatable {
  case leader
  /// Trusted only with what is placed on it.
  case worker(String)
  /// A control plane that does not lead.
  case follower(String)
}
