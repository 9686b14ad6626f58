import Synchronization
import WebSocket

/// One TCP connection in a WebSocket. Binary messages are its bytes, and an empty one ends a direction.
public final class PortTunnel: Tunnel {
  public static let subprotocol = "aether.port-forward.v1"

  public static var configuration: WebSocketConfiguration {
    var configuration = WebSocketConfiguration()
    configuration.protocols = [subprotocol]
    // The close frame waits behind bytes that a slow client has yet to read.
    configuration.closeTimeout = TCPStream.options.closeTimeout
    return configuration
  }

  private static let messageBytesMax = 64 << 10

  private let socket: WebSocket
  private let hasOutputEnded = Atomic(false)

  public init(_ socket: WebSocket) {
    self.socket = socket
    // No deadline for pongs: a peer whose reader is slow does not see pings for as long as that takes. TCP gives up on
    // those that a peer who is gone does not acknowledge.
    socket.loop.execute { socket.connection.connection.idleTimeout = nil }
  }

  public func read() async throws -> [UInt8]? {
    guard case .binary(let bytes) = try await socket.receive() else {
      throw WebSocketError.closed(.unsupportedData, reason: "a binary message is expected")
    }
    return bytes.isEmpty ? nil : bytes
  }

  public func write(_ bytes: [UInt8]) async throws {
    for start in stride(from: 0, to: bytes.count, by: Self.messageBytesMax) {
      try await socket.send(Array(bytes[start...].prefix(Self.messageBytesMax)))
    }
  }

  /// If it fails, the peer is gone, which `read` reports.
  public func endOutput() async {
    hasOutputEnded.store(true, ordering: .relaxed)
    try? await socket.send([UInt8]())
  }

  public func requirePresence() async throws {
    try await socket.loop.run { [self] () throws(WebSocketError) in
      // A peer that has got everything may leave; what it has sent is still delivered.
      if let end = socket.closeStatus, end.code != .normal || !hasOutputEnded.load(ordering: .relaxed) {
        throw .closed(end.code, reason: end.reason)
      }
      if socket.connection.isWritable { socket.connection.ping() }
    }
  }
}
