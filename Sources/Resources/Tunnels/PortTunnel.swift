import WebSocket

/// One TCP connection in a WebSocket. Binary messages are its bytes, and an empty one ends a direction.
public struct PortTunnel: Tunnel {
  public static let subprotocol = "aether.port-forward.v1"

  /// Without a deadline for pongs: a peer whose reader is slow does not see pings for as long as that takes.
  public static var configuration: WebSocketConfiguration {
    var configuration = WebSocketConfiguration()
    configuration.protocols = [subprotocol]
    configuration.pingInterval = nil
    return configuration
  }

  private static let messageBytesMax = 64 << 10

  private let socket: WebSocket

  public init(_ socket: WebSocket) { self.socket = socket }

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
  public func endOutput() async { try? await socket.send([UInt8]()) }

  public func requirePresence() async throws {
    try await socket.loop.run { () throws(WebSocketError) in
      // After a regular close, what has been received is still to be delivered.
      if let end = socket.closeStatus, end.code != .normal { throw .closed(end.code, reason: end.reason) }
      if socket.connection.isWritable { socket.connection.ping() }
    }
  }
}
