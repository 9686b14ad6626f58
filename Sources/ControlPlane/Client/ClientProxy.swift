import Dialer
import Glibc
import HTTP
import Model
import Net

/// The HTTP proxy in `AETHER_PROXY`, through which the command line reaches remote daemons.
///
/// `HTTPS_PROXY` is not used, because it is usually meant for the internet, and most daemons are in a private network.
struct ClientProxy: Sendable {
  /// The URL for libcurl, including a login if there is one.
  let url: String
  private let proxy: Dialer.Proxy

  /// The host and port, without the login.
  var address: String { proxy.host.contains(":") ? "[\(proxy.host)]:\(proxy.port)" : "\(proxy.host):\(proxy.port)" }

  /// Returns `nil` if the variable is unset or empty, or if the context names a Unix socket.
  init?(for context: Context) throws(APIError) {
    guard context.socketPath == nil, let text = Self.variable("AETHER_PROXY") else { return nil }
    // The value is not quoted, because it may contain a password.
    let invalid = APIError.invalid("AETHER_PROXY", "is not valid", accepted: "http://[USER:PASSWORD@]HOST:PORT")
    guard let parts = AbsoluteURL(text), parts.scheme.lowercased() == "http" else { throw invalid }
    let address = HostAndPort(parts.authority)
    guard !address.host.isEmpty, let port = address.writtenPort else { throw invalid }
    url = text
    proxy = Dialer.Proxy(host: address.host, port: port, credentials: parts.userInfo.map(PercentCoding.decodeLeniently))
  }

  /// Returns what to add to the message about a daemon that cannot be reached, or an empty text.
  static func advice(for context: Context) -> String {
    guard context.socketPath == nil else { return "" }
    guard variable("AETHER_PROXY") == nil else { return " The connection goes through AETHER_PROXY." }
    guard let name = ["HTTPS_PROXY", "https_proxy"].first(where: { variable($0) != nil }) else { return "" }
    return " \(name) is not used; to connect through a proxy, set AETHER_PROXY."
  }

  /// Asks the proxy for a tunnel to a host, and returns its socket, which the caller must close.
  func tunnel(to host: String, port: UInt16, on loop: EventLoop) async throws -> Int32 {
    do {
      let tunnel = try await Dialer.Route.through(proxy).connect(
        to: host, port: port, on: loop, options: ConnectOptions())
      tunnel.stream.abort()
      // The abort takes effect on the event loop, and the stream must not read from the socket any more.
      await loop.run {}
      return try tunnel.socket.duplicate()
    } catch {
      // The dialer's messages name the daemon's setting for a proxy.
      throw APIError(.unavailable, "\(error)".replacing("outbound.proxy", with: "the proxy \(address)"))
    }
  }

  private static func variable(_ name: String) -> String? {
    guard let value = getenv(name), value.pointee != 0 else { return nil }
    return String(cString: value)
  }
}
