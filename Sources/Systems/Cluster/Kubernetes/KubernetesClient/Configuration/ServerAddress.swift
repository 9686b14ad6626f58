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
    usesTLS = !url.hasPrefix("http://")
    let rest = url.dropFirst(url.hasPrefix("https://") ? 8 : usesTLS ? 0 : 7)
    var authority = rest.prefix { $0 != "/" }
    var path = rest.dropFirst(authority.count)
    while path.last == "/" { path.removeLast() }
    prefix = String(path)
    if authority.last != "]", let colon = authority.lastIndex(of: ":") {
      guard let number = UInt16(authority[colon...].dropFirst()), number > 0 else { throw invalid }
      (port, authority) = (number, authority[..<colon])
    } else {
      port = usesTLS ? 443 : 80
    }
    let isBracketed = authority.first == "[" && authority.last == "]"
    host = String(isBracketed ? authority.dropFirst().dropLast() : authority)
    guard !host.isEmpty, host.contains(":") == isBracketed else { throw invalid }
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
