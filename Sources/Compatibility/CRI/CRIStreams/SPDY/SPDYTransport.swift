import Net
import Tunnels
import WebSocket

/// What SPDY runs on: the upgraded connection, or the binary messages of a WebSocket.
protocol SPDYTransport: Sendable {
  func readBytes() async throws -> [UInt8]?
  func writeBytes(_ bytes: [UInt8]) async throws
  /// Sends if that needs no waiting.
  /// - Returns: whether the connection is open.
  func offer(_ bytes: [UInt8]) async -> Bool
  func abort()
}

extension TCPStream: SPDYTransport {
  func readBytes() async throws -> [UInt8]? { try await bytes.read() }
  func writeBytes(_ piece: [UInt8]) async throws { try await bytes.write(piece) }
  func abort() { bytes.abort() }

  func offer(_ piece: [UInt8]) async -> Bool {
    await connection.loop.run {
      if connection.isWritable { connection.write(piece) }
      return connection.isOpen
    }
  }
}

extension WebSocket: SPDYTransport {
  func readBytes() async throws -> [UInt8]? {
    if case .binary(let bytes) = try await receive() { bytes } else { nil }
  }
  func writeBytes(_ bytes: [UInt8]) async throws { try await send(bytes) }
  func abort() { loop.execute { self.connection.abort() } }
  func offer(_ bytes: [UInt8]) async -> Bool { await offer(.binary(bytes)) }

  func offer(_ message: WebSocketMessage) async -> Bool {
    await loop.run {
      if self.connection.isWritable { self.connection.send(message) }
      return self.connection.isOpen
    }
  }
}
