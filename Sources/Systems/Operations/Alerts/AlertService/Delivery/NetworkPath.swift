import Dialer
import Glibc
import HTTPClient
import JSON
import Net
import Node
import System

/// The host and port of a receiver of alerts.
struct Server: Sendable, Equatable {
  var host: String
  var port: UInt16

  /// Parses `HOST` or `HOST:PORT`, where an IPv6 address is in brackets. `standard` is the default port.
  init?(_ text: some StringProtocol, port standard: UInt16) {
    guard let parts = Dialer.split(String(text), standard: standard) else { return nil }
    (host, port) = parts
  }

  /// The host and port as they are written in a URL.
  var authority: String { "\(Dialer.bracketed(host)):\(port)" }
}

/// The networks on which a receiver may be, and the CA that is trusted for it.
struct NetworkPath: Sendable {
  /// Whether the receiver may be on a private network or on this node, and not only on the internet.
  var isPrivate: Bool
  /// The CA certificates in PEM that replace the default ones.
  var authority: String?

  /// Returns a client context for TLS 1.2 or later that trusts ``authority``, or else the default CAs.
  func tls() throws(TLSError) -> TLSContext {
    var configuration = TLSConfiguration()
    configuration.minimumVersion = .tls12
    configuration.trustRoots = authority.map { .text(Array($0.utf8)) }
    return try TLSContext(client: configuration)
  }

  /// The addresses that connections to the receiver may reach.
  var scope: Dialer.Scope { Dialer.Scope(isPrivate ? .node : .internet, beyond: "private: true") }

  /// Returns options with which libcurl reaches only what the daemon's policy allows.
  func options(for server: Server) async throws -> HTTPClient.Options {
    let dialer = Dialer.shared
    let trusted = authority.map(HTTPClient.PEM.text) ?? dialer.authorities.map(HTTPClient.PEM.file)
    var options = HTTPClient.Options(tls: .init(authority: trusted), version: .http1, totalTimeout: AlertSender.timeout)
    options.alwaysTunnels = true
    try await dialer.route(to: server.host, port: server.port, scope).lead(&options, to: server.host, port: server.port)
    return options
  }
}
