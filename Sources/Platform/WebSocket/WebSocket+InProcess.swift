import HTTP
import HTTPServer
import Net

extension WebSocket {
  /// The client's end of an upgrade that a handler of this process has accepted.
  ///
  /// - Throws: ``WebSocketError`` `refused` for any other response.
  public static func client(
    of response: HTTPResponse, on loop: EventLoop, configuration: WebSocketConfiguration = WebSocketConfiguration()
  ) async throws -> WebSocket {
    guard case .upgrade(let server) = response.body else { throw WebSocketError.refused(status: response.status.code) }
    return try await loop.run {
      var socket: WebSocket?
      _ = try Connection.pair(on: loop) { connection in
        let client = WebSocketConnection(
          connection, role: .client, configuration: .init(configuration),
          subprotocol: response.headers["sec-websocket-protocol"])
        socket = WebSocket(client, queueBytesMax: configuration.queueBytes)
        return client
      } far: {
        server($0)
      }
      guard let socket else { throw WebSocketError.closed(.abnormal, reason: "") }
      return socket
    }
  }
}
