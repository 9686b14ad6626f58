import Bytes
import Crypto
import HTTP
import HTTPServer
import Net
import Synchronization
import Tunnels
import WebSocket

/// Serves the URLs that `Exec`, `Attach` and `PortForward` answer with. A kubelet passes its client's upgrade request on
/// to them; the token in the URL is the only credential.
public final class StreamServer: Sendable {
  /// How long a SPDY client may take to open the streams that belong together.
  static let streamCreationTimeout = Duration.seconds(30)

  private final class Waiting: Sendable {
    let tokens = Mutex(StreamTokens<StreamRequest>())
  }

  private let server: HTTPServer
  private let waiting: Waiting

  private init(server: HTTPServer, waiting: Waiting) { (self.server, self.waiting) = (server, waiting) }

  /// With the port that the kernel chose, if that was 0.
  public var address: SocketAddress { server.address }

  /// - Parameter idleTimeout: a connection ends when nothing, not even a ping, has passed for so long.
  public static func start(
    address: SocketAddress = .loopback(port: 0), on group: EventLoopGroup, idleTimeout: Duration = .seconds(4 * 3600)
  ) async throws(NetError) -> StreamServer {
    let waiting = Waiting()
    var configuration = HTTPServerConfiguration()
    configuration.limits.connections = 4096
    let handler = HTTPHandler { request, context in
      let token = String(request.path.split(separator: "/").last ?? "")
      guard let stream = waiting.tokens.withLock({ $0.take(token, now: .now) }) else {
        throw HTTPFailure(.notFound, "this URL is unknown, has been used, or has expired")
      }
      return try Upgrade(request: request, loop: context.peer.loop, idleTimeout: idleTimeout).response(for: stream)
    }
    return StreamServer(
      server: try HTTPServer.bind(address, group: group, configuration: configuration, handler: handler),
      waiting: waiting)
  }

  /// It is good for one request, within a minute.
  public func url(for request: StreamRequest) -> String {
    let token = Hex.encode(SecureRandom.bytes(16))
    waiting.tokens.withLock { $0.insert(request, as: token, now: .now) }
    let verb =
      switch request {
      case .exec: "exec"
      case .attach: "attach"
      case .portForward: "portforward"
      }
    return "http://\(address)/\(verb)/\(token)"
  }

  /// Ends all connections, and with them their commands.
  public func stop() async { await server.shutdown(grace: .zero) }
}

/// Agrees on a protocol with the client.
private struct Upgrade {
  private static let versionHeader = "x-stream-protocol-version"

  let request: HTTPRequest
  let loop: EventLoop
  let idleTimeout: Duration

  private var isWebSocket: Bool { request.headers.contains("upgrade", token: "websocket") }

  func response(for stream: StreamRequest) throws(HTTPFailure) -> HTTPResponse {
    switch stream {
    case .exec(let wanted, let start): try response(for: RemoteCommand(wanted: wanted, isAttach: false, start: start))
    case .attach(let wanted, let start): try response(for: RemoteCommand(wanted: wanted, isAttach: true, start: start))
    case .portForward(let ports, let open): try response(for: PortForward(ports: ports, loop: loop, openSocket: open))
    }
  }

  private func response(for command: RemoteCommand) throws(HTTPFailure) -> HTTPResponse {
    if isWebSocket { return try webSocket(CommandProtocol.overWebSocket) { await command.serve($0) } }
    let name = try choose(from: CommandProtocol.overSPDY, by: Self.versionHeader)
    return try spdy(name) { await command.serve($0, CommandProtocol(name)) }
  }

  private func response(for forward: PortForward) throws(HTTPFailure) -> HTTPResponse {
    guard isWebSocket else {
      return try spdy(choose(from: [PortForward.overSPDY], by: Self.versionHeader)) { await forward.serve($0) }
    }
    if try choose(from: PortForward.overWebSocket, by: "sec-websocket-protocol") == PortForward.spdyInWebSocket {
      return try webSocket(PortForward.overWebSocket) { await forward.serve(SPDYSession($0)) }
    }
    guard (1...PortForward.channelPortsMax).contains(forward.ports.count) else {
      throw HTTPFailure(.badRequest, "this protocol needs 1 to \(PortForward.channelPortsMax) ports in the request")
    }
    return try webSocket(PortForward.overWebSocket) { await forward.serve($0) }
  }

  /// `nil` for a client that names no protocol, which means the oldest.
  private func choose(from supported: [String], by header: String) throws(HTTPFailure) -> String? {
    let offered = request.headers.values(of: header).flatMap { $0.split { $0 == "," || $0.isWhitespace } }
    if offered.isEmpty { return nil }
    if let name = supported.first(where: { offered.contains($0[...]) }) { return name }
    var headers = HTTPHeaders()
    for name in supported { headers.add("x-accepted-stream-protocol-versions", name) }
    throw HTTPFailure(.forbidden, "\(header) must have one of \(supported.joined(separator: ", "))", headers: headers)
  }

  private func webSocket(_ protocols: [String], _ body: @escaping @Sendable (WebSocket) async -> Void)
    throws(HTTPFailure) -> HTTPResponse
  {
    _ = try choose(from: protocols, by: "sec-websocket-protocol")
    var configuration = WebSocketConfiguration()
    configuration.protocols = protocols
    // Some clients send all their input as one message.
    configuration.messageBytes = 16 << 20
    configuration.pingInterval = idleTimeout / 2
    // The close frame waits behind output that a slow client has yet to read.
    configuration.closeTimeout = .seconds(600)
    return try WebSocketUpgrade.response(to: request, configuration: configuration, body: body)
  }

  private func spdy(_ name: String?, _ body: @escaping @Sendable (SPDYSession) async -> Void) throws(HTTPFailure)
    -> HTTPResponse
  {
    guard request.headers.contains("connection", token: "upgrade"),
      request.headers["upgrade"]?.lowercased() == "spdy/3.1"
    else { throw HTTPFailure(.badRequest, "an upgrade to SPDY/3.1 or WebSocket is required") }
    var headers: HTTPHeaders = ["connection": "Upgrade", "upgrade": "SPDY/3.1"]
    if let name { headers.set(Self.versionHeader, name) }
    return HTTPResponse(
      status: .switchingProtocols, headers: headers,
      body: .upgrade { [idleTimeout] connection in
        connection.idleTimeout = idleTimeout
        let stream = TCPStream(ByteStream(on: connection.loop), connection)
        Task(executorPreference: connection.loop) { await body(SPDYSession(stream)) }
        return stream.bytes.handler(of: connection)
      })
  }
}
