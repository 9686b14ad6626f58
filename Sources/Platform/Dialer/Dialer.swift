import Net
import Synchronization

/// Decides where the daemon connects when a user names a host. Connections go to the very addresses that were checked, so
/// that a name cannot lead elsewhere afterwards.
public struct Dialer: Sendable {
  public struct Refusal: Error, CustomStringConvertible {
    public let description: String
  }

  /// An HTTP proxy.
  public struct Proxy: Sendable {
    public var host: String
    public var port: UInt16
    /// `USER:PASSWORD`.
    public var credentials: String?

    public init(host: String, port: UInt16, credentials: String?) {
      self.host = host
      self.port = port
      self.credentials = credentials
    }
  }

  /// How far one call may go.
  public struct Scope: Sendable {
    let reach: Reach
    let remedy: String

    /// - Parameter remedy: what a host beyond that needs, such as `private: true`.
    public init(_ reach: Reach, beyond remedy: String = "") {
      self.reach = reach
      self.remedy = remedy
    }
  }

  public enum Route: Sendable {
    case direct([SocketAddress])
    case through(Proxy)
  }

  /// For hosts on the Internet.
  public var proxy: Proxy?
  /// Domains, with all below them, and networks that are reached without it.
  public var direct: [String] = []
  public var denied: [IPNetwork] = []
  /// Whether an address is that of a cell, which counts as the node's.
  public var isInside: @Sendable (IPNetwork) -> Bool = { _ in false }
  /// A file with all trusted certificate authorities; `nil`: those of the system.
  public var authorities: String?
  /// Those of the company alone, as PEM.
  public var companyAuthorities: String?

  private static let current = Mutex(Dialer())

  /// That of the daemon's configuration.
  public static var shared: Dialer {
    get { current.withLock { $0 } }
    set { current.withLock { $0 = newValue } }
  }

  public init() {}

  public func denies(_ address: IPNetwork) -> Bool {
    denied.contains { $0.contains(address) || $0.contains(address.target) }
  }

  /// - Returns: at least one.
  public func allowed(_ addresses: [SocketAddress], _ scope: Scope) throws(Refusal) -> [SocketAddress] {
    var reason = "has a link-local, multicast or metadata address"
    let allowed = addresses.filter { address in
      guard let ip = IPNetwork(address.host), case let reach = max(ip.reach, isInside(ip.target) ? .node : .internet),
        reach != .forbidden
      else { return false }
      if denies(ip) {
        reason = "is in outbound.deny of the daemon's configuration"
      } else if reach > scope.reach {
        reason =
          "is \(reach == .node ? "the node itself or one of its cells" : "in a private network"), which needs \(scope.remedy)"
      } else {
        return true
      }
      return false
    }
    guard !allowed.isEmpty else { throw Refusal(description: "the host " + reason) }
    return allowed
  }

  /// For protocols that do not go through the proxy.
  public func addresses(of host: String, port: UInt16, _ scope: Scope) async throws -> [SocketAddress] {
    try allowed(await Resolver.addresses(of: host, port: port, by: .now + .seconds(15)), scope)
  }

  public func route(to host: String, port: UInt16, _ scope: Scope) async throws -> Route {
    // Proxies drop the dots at the end of a name.
    let name = String(host.lowercased().reversed().drop { $0 == "." }.reversed())
    guard let proxy, !direct.contains(where: { ("." + name).hasSuffix("." + $0) }) else {
      return .direct(try await addresses(of: host, port: port, scope))
    }
    // Often only the proxy can resolve names of the Internet.
    guard let found = try? await Resolver.addresses(of: name, port: port, by: .now + .seconds(2)) else {
      // The proxy would read these as addresses, or as its own host.
      guard let last = name.split(separator: ".").last, last.first?.isLetter == true, last != "localhost" else {
        throw Refusal(description: "the host has no address")
      }
      return .through(proxy)
    }
    let allowed = try allowed(found, scope)
    let isNear = allowed.compactMap { IPNetwork($0.host) }.contains { address in
      address.reach != .internet || direct.contains { IPNetwork($0)?.contains(address) == true }
    }
    // The proxy might choose an address that was left out.
    return isNear || allowed.count < found.count ? .direct(allowed) : .through(proxy)
  }
}
