import HTTP
import HTTPServer
import JSON
import Model
import Net
import Node
import Tunnels
import WebSocket

/// A request for one connection to a port inside a workload.
public struct PortRequest: Sendable {
  public let port: UInt16
  /// Whether the client is on another host, and so must not appear to come from loopback.
  public let isOutside: Bool
  private let request: HTTPRequest

  public init(_ request: HTTPRequest) throws(APIError) {
    try request.checkQuery(["port", "outside"])
    guard let port = try request.queryInteger("port", 1...65_535) else {
      throw .invalid("port", "is missing", accepted: "1 to 65535")
    }
    self.port = UInt16(port)
    self.request = request
    isOutside = try request.queryFlag("outside")
  }

  /// Returns a response that relays a WebSocket to the port on a cell's loopback address. In the jail of a machine,
  /// that address leads to the guest.
  public func response(in cell: String, of node: NodeRuntime) throws -> HTTPResponse {
    try response { loop, relay in
      let stream: TCPStream
      do {
        stream = try await TCPStream(toLoopbackPort: port, on: loop) {
          try await isOutside ? node.openProxySocket(cell: cell, family: $0) : node.openSocket(cell: cell, family: $0)
        }
      } catch { throw APIError(.unavailable, error is NodeError ? "the cell is not running" : "\(error)") }
      await relay(stream.bytes)
    }
  }

  /// Returns a response that relays a WebSocket to a connection.
  ///
  /// - Parameter connect: Opens the connection and passes it to `relay`. If it throws, the error is the first message
  ///   that the client gets.
  public func response(
    _ connect:
      @escaping @Sendable (EventLoop, _ relay: @escaping @Sendable (any ClosingTunnel) async -> Void) async throws ->
      Void
  ) throws -> HTTPResponse {
    try WebSocketUpgrade.response(to: request, configuration: PortTunnel.configuration) { socket in
      do {
        try await connect(socket.loop) { server in
          // An empty object tells the client that it is connected. If sending fails, the client is gone, which the
          // relay notices.
          try? await socket.send("{}")
          guard await server.relay(through: PortTunnel(socket)) else {
            return await socket.close(.internalError, reason: "the connection was reset")
          }
          // Wait for the client to close. It may still have much to read, and answers pings only when it reaches them.
          _ = try? await socket.receive()
        }
      } catch { try await socket.send(APIError(wrapping: error).json().text()) }
    }
  }
}
