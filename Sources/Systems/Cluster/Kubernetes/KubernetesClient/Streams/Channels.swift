import WebSocket

/// Several streams in a WebSocket: the first byte of a message is the number of its stream.
final class Channels: Sendable {
  static let v4 = "v4.channel.k8s.io"
  /// Adds a message that closes a stream.
  static let v5 = "v5.channel.k8s.io"
  private static let messageBytesMax = 32 << 10

  let socket: WebSocket

  init(_ socket: WebSocket) { self.socket = socket }
  deinit { close() }

  func close() { socket.loop.execute { [socket] in socket.connection.close(.normal, reason: "") } }

  /// The next message that is not empty; `nil` at the end. Servers often end without a close frame.
  func receive() async throws -> (channel: UInt8, bytes: [UInt8])? {
    do {
      while let message = try await socket.receive() {
        if case .binary(let bytes) = message, bytes.count > 1 { return (bytes[0], Array(bytes.dropFirst())) }
      }
    } catch WebSocketError.closed(.abnormal, _) {}
    return nil
  }

  func send(_ bytes: [UInt8], on channel: UInt8) async throws {
    for start in stride(from: 0, to: bytes.count, by: Self.messageBytesMax) {
      try await socket.send([channel] + bytes[start...].prefix(Self.messageBytesMax))
    }
  }

  /// What has arrived before a regular end is still to be read, so that is no failure.
  func requirePresence() async throws {
    try await socket.loop.run { [socket] () throws(WebSocketError) in
      if let end = socket.closeStatus {
        if end.code != .normal { throw .closed(end.code, reason: end.reason) }
      } else if socket.connection.isWritable {
        socket.connection.ping()
      }
    }
  }
}
