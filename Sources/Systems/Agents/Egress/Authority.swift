import Crypto
import Synchronization

/// Signs the certificates that the proxy shows to one agent. Only that agent and its forks trust it.
public final class Authority: Sendable {
  private static let day = Duration.seconds(86_400)
  private static let leavesMax = 64

  public let certificate: Certificate
  public let key: PrivateKey
  private let leaves = Mutex<[String: (leaf: Leaf, until: UnixTime)]>([:])

  public init(certificate: Certificate, key: PrivateKey) { (self.certificate, self.key) = (certificate, key) }

  public convenience init() throws {
    let key = try PrivateKey.generate(.p256)
    let template = CertificateTemplate(
      subject: .init(commonName: "Aether egress proxy"), role: .authority(pathLength: 0),
      notBefore: .now().adding(Self.day * -1),
      notAfter: .now().adding(Self.day * 7300))
    self.init(certificate: try template.selfSigned(by: key), key: key)
  }

  func leaf(for destination: Destination) throws -> Leaf {
    let host = destination.host
    if let known = leaves.withLock({ $0[host] }), known.until > .now() { return known.leaf }
    let own = try PrivateKey.generate(.p256)
    let issued = try CertificateTemplate(
      subject: .init(commonName: String(host.suffix(64))),
      altNames: [destination.isAddress ? .ip(address: host) : .dns(host)],
      role: .leaf([.serverAuth]), notBefore: .now().adding(Self.day * -1), notAfter: .now().adding(Self.day * 7)
    ).issued(for: own.publicKey, by: certificate, key: key)
    let leaf = Leaf(certificate: Array(issued.pem.utf8), key: try own.pem().exposed())
    leaves.withLock {
      if $0.count >= Self.leavesMax { $0 = [:] }
      $0[host] = (leaf, .now().adding(Self.day))
    }
    return leaf
  }
}
