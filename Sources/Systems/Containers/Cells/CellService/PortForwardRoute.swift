import ContainersSchema
import Gateway
import HTTPServer
import JSON
import Model
import Node
import Tunnels
import WebSocket

extension CellRoutes {
  /// One connection to a port inside a cell. In the jail of a machine, 127.0.0.1 is the guest.
  @Sendable func forwardPort(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: V1.Cell.kind, context)
    try request.checkQuery(["port", "outside"])
    let isOutside = try request.queryFlag("outside")
    guard let port = try request.queryInteger("port", 1...65_535) else {
      throw APIError.invalid("port", "is missing", accepted: "1 to 65535")
    }
    let cell = try await gateway.find(key).metadata.uid
    return try WebSocketUpgrade.response(to: request, configuration: PortTunnel.configuration) { [node] socket in
      let stream: TCPStream
      do {
        stream = try await TCPStream(toLoopbackPort: UInt16(port), on: socket.loop) {
          try await isOutside ? node.openProxySocket(cell: cell, family: $0) : node.openSocket(cell: cell, family: $0)
        }
      } catch {
        let reason = error is NodeError ? "the cell does not run" : "\(error)"
        return try await socket.send(APIError(.unavailable, reason).json().text())
      }
      // If it fails, the client is gone, which the relay finds.
      try? await socket.send("{}")
      guard await stream.relay(through: PortTunnel(socket)) else {
        return await socket.close(.internalError, reason: "the connection was reset")
      }
      // The client may still have much to read, and answers pings as it comes to them.
      _ = try await socket.receive()
    }
  }
}
