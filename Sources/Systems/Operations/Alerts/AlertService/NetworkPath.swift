import Dialer
import Glibc
import HTTPClient
import JSON
import Net
import Node
import System

/// Why a notice was not accepted, in words that hold no value of a secret.
struct DeliveryError: Error, Equatable {
  var message: String

  init(_ message: String) { self.message = message }
}

struct Server: Sendable, Equatable {
  var host: String
  var port: UInt16

  /// - Parameter text: `HOST` or `HOST:PORT`, an IPv6 address in brackets.
  init?(_ text: some StringProtocol, port standard: UInt16) {
    guard let parts = Dialer.split(String(text), standard: standard) else { return nil }
    (host, port) = parts
  }

  var authority: String { "\(Dialer.bracketed(host)):\(port)" }
}

/// Where a receiver may be, and whom to trust.
struct NetworkPath: Sendable {
  var isPrivate: Bool
  var authority: String?

  func tls() throws(TLSError) -> TLSContext {
    var configuration = TLSConfiguration()
    configuration.minimumVersion = .tls12
    configuration.trustRoots = authority.map { .text(Array($0.utf8)) }
    return try TLSContext(client: configuration)
  }

  var scope: Dialer.Scope { Dialer.Scope(isPrivate ? .node : .internet, beyond: "private: true") }

  /// Options with which libcurl reaches only what the daemon's policy allows.
  func options(for server: Server) async throws -> HTTPClient.Options {
    let dialer = Dialer.shared
    let trusted = authority.map(HTTPClient.PEM.text) ?? dialer.authorities.map(HTTPClient.PEM.file)
    var options = HTTPClient.Options(tls: .init(authority: trusted), version: .http1, totalTimeout: Courier.timeout)
    options.alwaysTunnels = true
    try await dialer.route(to: server.host, port: server.port, scope).lead(&options, to: server.host, port: server.port)
    return options
  }
}
