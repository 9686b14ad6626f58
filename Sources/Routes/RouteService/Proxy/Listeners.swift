import Glibc
import HTTPServer
import Net

/// The sockets and threads of the proxy, which exist only when routes need them.
actor Listeners {
  /// Why an address is not open.
  struct Problems: Sendable {
    var http: String?
    var https: String?
  }

  private struct Port: Hashable {
    var address: SocketAddress
    var isSecure: Bool
  }

  private static let threadsMax = 4
  /// For requests in progress when a listener closes.
  private static let grace = Duration.seconds(5)

  private let proxy: ReverseProxy
  private let settings: RouteSettings
  /// Not those of the gateway: a flood of requests must not hold up the API.
  private var threads: (group: EventLoopGroup, pools: [UpstreamPool])?
  private var servers: [Port: HTTPServer] = [:]
  private var closing: [Port: Task<Void, Never>] = [:]

  init(_ proxy: ReverseProxy, _ settings: RouteSettings) {
    self.proxy = proxy
    self.settings = settings
  }

  /// Opens what is wanted and not open yet, and closes the rest.
  func keep(http: Bool, https: Bool) -> Problems {
    let wanted =
      (http ? settings.http : []).map { Port(address: $0, isSecure: false) }
      + (https ? settings.https : []).map { Port(address: $0, isSecure: true) }
    for (port, server) in servers where !wanted.contains(port) {
      servers[port] = nil
      closing[port] = Task { await server.shutdown(grace: Self.grace) }
    }
    var problems = Problems()
    for port in wanted where servers[port] == nil {
      do throws(NetError) { servers[port] = try open(port) } catch {
        let advice =
          error == .system(call: "bind", errno: EACCES) ? "; a port below 1024 needs root or CAP_NET_BIND_SERVICE" : ""
        let setting = port.isSecure ? "routes.https" : "routes.http"
        let message = "cannot listen on \(port.address) (\(setting)), retrying: \(error)\(advice)"
        if port.isSecure { problems.https = message } else { problems.http = message }
      }
    }
    return problems
  }

  private func open(_ port: Port) throws(NetError) -> HTTPServer {
    let (group, pools) = if let threads { threads } else { try startThreads() }
    var configuration = HTTPServerConfiguration()
    configuration.limits.connections = settings.connections
    // Content is streamed; the target decides how much it takes.
    configuration.limits.bodyBytes = 1 << 50
    // Each stream may need a connection to a target.
    configuration.limits.http2.concurrentStreams = 128
    var tls: TLSContext?
    if port.isSecure {
      do { tls = try TLSContext(server: .ofRoutes, choose: proxy.context) } catch { throw .tls(error) }
    }
    return try HTTPServer.bind(
      port.address, group: group, tls: tls, configuration: configuration,
      streams: { [proxy] stream in
        proxy.accept(stream, port: port.address.port, pool: pools.first { $0.loop === stream.loop } ?? pools[0])
      })
  }

  private func startThreads() throws(NetError) -> (EventLoopGroup, [UpstreamPool]) {
    let group = try EventLoopGroup(count: min(sysconf(Int32(_SC_NPROCESSORS_ONLN)), Self.threadsMax), name: "routes")
    let pools = group.loops.map { UpstreamPool(loop: $0, targets: proxy.targets) }
    threads = (group, pools)
    return (group, pools)
  }

  func shutdown() async {
    _ = keep(http: false, https: false)
    for task in closing.values { await task.value }
    threads?.group.shutdown()
    threads = nil
  }
}
