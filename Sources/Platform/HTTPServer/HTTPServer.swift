import HTTP
import Net

/// An HTTP/1.1 and HTTP/2 server. HTTP/2 is detected by its connection preface (prior knowledge) on plain sockets, and
/// by ALPN with TLS.
public final class HTTPServer: Sendable {
  /// The address in use; for port 0, with the port that the kernel chose.
  public var address: SocketAddress { listener.address }
  private let listener: Listener
  private let loops: [ServerLoop]

  /// Protocols for the `alpn` of a server's `TLSConfiguration`.
  public static let alpn = ["h2", "http/1.1"]

  /// Serves streams. `accept` is called on the stream's loop with each request head, and sets `handler`, responds, or
  /// both.
  public static func bind(
    _ address: SocketAddress, group: EventLoopGroup, tls: TLSContext? = nil,
    configuration: HTTPServerConfiguration = HTTPServerConfiguration(),
    sockets: [Int32] = [], streams accept: @escaping @Sendable (HTTPStream) -> Void
  ) throws(NetError) -> HTTPServer {
    let loops = group.loops.map { ServerLoop(loop: $0, configuration: configuration, accept: accept) }
    var options = ListenerOptions()
    options.connectionsMax = configuration.limits.connections
    options.tls = tls
    options.sockets = sockets
    options.unixMode = configuration.unixMode
    options.connection.idleTimeout = configuration.limits.idleTimeout
    let listener = try Listener.bind(address, group: group, options: options) { connection in
      let context = loops.first { $0.loop === connection.loop } ?? loops[0]
      return ProtocolChoice(connection, context: context)
    }
    return HTTPServer(listener: listener, loops: loops)
  }

  /// Serves the routes of a router.
  public static func bind(
    _ address: SocketAddress, group: EventLoopGroup, tls: TLSContext? = nil,
    configuration: HTTPServerConfiguration = HTTPServerConfiguration(), router: Router
  ) throws(NetError) -> HTTPServer {
    try bind(address, group: group, tls: tls, configuration: configuration) { router.accept($0) }
  }

  /// Serves all requests with one handler.
  public static func bind(
    _ address: SocketAddress, group: EventLoopGroup, tls: TLSContext? = nil,
    configuration: HTTPServerConfiguration = HTTPServerConfiguration(), handler: HTTPHandler
  ) throws(NetError) -> HTTPServer {
    try bind(address, group: group, tls: tls, configuration: configuration) { $0.answer(with: handler) }
  }

  private init(listener: Listener, loops: [ServerLoop]) {
    self.listener = listener
    self.loops = loops
  }

  public var connectionCount: Int { listener.connectionCount }

  /// Accepts no new connections, and ends those of HTTP/1.1 with their next response. Closing an idle one at once would
  /// fail a request that is on its way.
  public func windDown() async {
    await listener.stopAccepting()
    for context in loops { await context.loop.run { context.keepsAlive = false } }
  }

  /// Accepts no new connections or requests, gives open ones up to `grace` to finish, then ends them.
  public func shutdown(grace: Duration) async {
    await listener.stopAccepting()
    for context in loops { await context.loop.run { context.drain() } }
    await listener.close(grace: grace)
  }
}
