import Crypto
import Synchronization

/// Signs the certificates that the proxy shows to one agent. Only that agent and its forks trust it.
public final class Authority: Sendable {
  private static let day = Duration.seconds(86_400)
  private static let leavesMax = 64

  private let root: ServerCA
  private let leaves = Mutex<[String: (leaf: Leaf, until: UnixTime)]>([:])

  public var certificate: Certificate { root.certificate }
  public var key: PrivateKey { root.key }

  public init(certificate: Certificate, key: PrivateKey) { root = ServerCA(certificate: certificate, key: key) }

  /// Generates a new CA that is valid for 20 years.
  public init() throws {
    root = try ServerCA(
      named: "Aether egress proxy", from: .now().adding(Self.day * -1), until: .now().adding(Self.day * 7300))
  }

  /// Returns a certificate and key for the destination's host. They are valid for a week, and cached for a day.
  func leaf(for destination: Destination) throws -> Leaf {
    let host = destination.host
    if let known = leaves.withLock({ $0[host] }), known.until > .now() { return known.leaf }
    let (issued, own) = try root.issue(
      named: String(host.suffix(64)), for: destination.isAddress ? .ip(address: host) : .dns(host),
      from: .now().adding(Self.day * -1), until: .now().adding(Self.day * 7))
    let leaf = Leaf(certificate: Array(issued.pem.utf8), key: try own.pem().exposed())
    leaves.withLock {
      if $0.count >= Self.leavesMax { $0 = [:] }
      $0[host] = (leaf, .now().adding(Self.day))
    }
    return leaf
  }
}
