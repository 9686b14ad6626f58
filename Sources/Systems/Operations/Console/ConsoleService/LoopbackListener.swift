import Dialer
import Gateway
import HTTP
import HTTPServer
import Logging
import Model
import Net
import Synchronization

/// Plain HTTP for browsers of this machine, which would warn of the daemon's own certificate.
final class LoopbackListener: Sendable {
  static let defaultPort: UInt16 = 7480

  /// Marks its requests, which only a session identifies.
  enum Mark: HTTPContextKey { typealias Value = Bool }

  private let listen: ConsoleSettings.Listen
  private let store: SessionStore
  private let gateway: Gateway
  private let group: EventLoopGroup
  private let state = Mutex<(server: HTTPServer?, isClosed: Bool)>((nil, false))

  init(_ listen: ConsoleSettings.Listen, _ store: SessionStore, _ gateway: Gateway, _ group: EventLoopGroup) {
    (self.listen, self.store, self.gateway, self.group) = (listen, store, gateway, group)
  }

  /// A workload there would serve its own pages to browsers that have the console open.
  static func reserve(last port: UInt16?) {
    ReservedPorts.keep([defaultPort, port].compactMap(\.self), for: "the console", holder: "console")
  }

  /// Starts listening unless it does already.
  ///
  /// - Returns: its origin; `nil` if the configuration has turned it off.
  func open() throws(APIError) -> String? {
    let earlier = store.port.withLock { $0 }
    let addresses: [SocketAddress]
    switch listen {
    case .never: return nil
    case .address(let address): addresses = [address]
    case .automatic: addresses = [earlier, Self.defaultPort, 0].compactMap { $0.map(SocketAddress.loopback) }
    }
    return try state.withLock { state throws(APIError) in
      if let server = state.server { return "http://\(server.address)" }
      guard !state.isClosed else { throw APIError(.unavailable, "the daemon is stopping") }
      var reason = ""
      for address in addresses where state.server == nil {
        do throws(NetError) { state.server = try bind(address) } catch { reason = "\(address): \(error)" }
      }
      if state.server?.address.port != earlier {
        // Open pages have sent their credentials to whatever has that port now.
        store.table.withLock { _ = $0.end { $0.origin.hasPrefix("http://") } }
      }
      guard let server = state.server else { throw APIError(.unavailable, "the console cannot listen on \(reason)") }
      store.port.withLock { $0 = server.address.port }
      if listen == .automatic { Self.reserve(last: server.address.port) }
      Logger("console").info("console listens", ["address": .string("http://\(server.address)\(Site.prefix)")])
      return "http://\(server.address)"
    }
  }

  func close() async {
    let server = state.withLock { state in
      defer { state = (nil, true) }
      return state.server
    }
    await server?.shutdown(grace: .milliseconds(500))
  }

  private func bind(_ address: SocketAddress) throws(NetError) -> HTTPServer {
    let router = gateway.router()
    let handler = HTTPHandler { request, context in
      guard Self.isLoopback(authority: request.head.authority) else {
        // A name that somebody else controls may point here, and would give their pages this origin (DNS rebinding).
        return APIError(
          .forbidden, "without TLS the console answers only as 127.0.0.1, [::1] or localhost", field: "Host"
        ).response
      }
      guard Self.serves(PercentCoding.decode(request.path) ?? "") else {
        return APIError(.notFound, "this port is for the console; the API is at \(self.gateway.configuration.origin)")
          .response
      }
      let (handler, parameters) = router.match(request.head)
      var (request, context) = (request, HTTPContext(peer: context.peer, parameters: parameters))
      request.head.headers.remove("authorization")
      context[Mark.self] = true
      return try await handler(request, context)
    }
    return try HTTPServer.bind(address, group: group, configuration: gateway.serverConfiguration(), handler: handler)
  }

  private static func serves(_ path: String) -> Bool {
    ["/", "/console"].contains(path)
      || ([Site.prefix, "/v1/", "/api/"].contains(where: path.hasPrefix) && !path.hasPrefix("/v1/dev/"))
  }

  /// With any port, since a tunnel may have another.
  static func isLoopback(authority: String) -> Bool {
    let host = authority.hasPrefix("[") ? authority.dropFirst().prefix { $0 != "]" } : authority.prefix { $0 != ":" }
    return host.lowercased() == "localhost" || SocketAddress(literal: String(host), port: 0)?.isLoopback == true
  }
}
