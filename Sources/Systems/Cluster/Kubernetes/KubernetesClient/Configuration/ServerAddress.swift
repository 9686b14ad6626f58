import HTTP
import Net

/// The URL of an API server. Behind a proxy such as Rancher's it has a path, which precedes those of the API.
public struct ServerAddress: Sendable, Equatable {
  public let usesTLS: Bool
  /// Without the brackets of an IPv6 address.
  public internal(set) var host: String
  public let port: UInt16
  public let prefix: String

  public init(_ url: String) throws(KubernetesError) {
    // Not the URL itself, which may have a password.
    let invalid = KubernetesError.configuration("server: expected https://HOST[:PORT][/PATH]")
    guard url.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && !"?#@".utf8.contains($0) }) else { throw invalid }
    let hasScheme = url.hasPrefix("https://") || url.hasPrefix("http://")
    guard let parts = AbsoluteURL(hasScheme ? url : "https://" + url) else { throw invalid }
    usesTLS = parts.isHTTPS
    var path = parts.path
    while path.last == "/" { path.removeLast() }
    prefix = path
    let server = HostAndPort(parts.authority)
    let defaultPort: UInt16 = usesTLS ? 443 : 80
    guard let number = server.portSuffix.isEmpty ? defaultPort : server.writtenPort, number > 0 else { throw invalid }
    port = number
    host = server.host
    guard !host.isEmpty, host.contains(":") == server.isBracketed else { throw invalid }
    guard usesTLS || isLoopback else {
      throw .configuration("server: http:// would send secrets unencrypted, and is only for loopback; use https://")
    }
  }

  private var isLoopback: Bool {
    if case .ipv4(let address, _) = SocketAddress(literal: host, port: port) { return address >> 24 == 127 }
    return host == "localhost" || host == "::1"
  }

  var authority: String { (host.contains(":") ? "[\(host)]" : host) + ":\(port)" }
  public var origin: String { (usesTLS ? "https://" : "http://") + authority }
}
