import Bytes
import Crypto

/// The authority of `tls.issuer: node`.
///
/// It is a root of its own, unrelated to the one of the daemon's identities. Owners choose the names in its
/// certificates, so nobody who trusts the gateway, and not the gateway itself, may accept them.
struct RouteAuthority: Sendable {
  private static let day = Duration.seconds(86_400)
  private static let lifetime = day * 3650
  private static let leafLifetime = day * 30
  /// For clients whose clocks are behind.
  private static let backdating = Duration.seconds(-3600)

  let certificate: Certificate
  private let key: PrivateKey

  /// Makes a new one if the file is missing, or its authority would expire before a new certificate. Blocks.
  init(file: String, now: UnixTime) throws(CryptoError) {
    if let stored = try ProtectedFile.read(file, ownerOnly: true) {
      let certificate = try Certificate(pem: String(decoding: stored.exposed(), as: UTF8.self))
      if now.adding(Self.leafLifetime) < certificate.notAfter {
        (self.certificate, key) = (certificate, try PrivateKey(pem: stored))
        return
      }
    }
    key = try PrivateKey.generate(.p256)
    // Those of several nodes may be in one trust store.
    let name = DistinguishedName(commonName: "Aether routes \(Hex.encode(SecureRandom.bytes(4)))")
    certificate = try CertificateTemplate(
      subject: name, role: .authority(pathLength: 0), notBefore: now.adding(Self.backdating),
      notAfter: now.adding(Self.lifetime)
    ).selfSigned(by: key)
    try key.store(file, with: certificate)
  }

  /// Its key stays in the daemon's memory.
  func issue(for host: String, now: UnixTime) throws -> ServedCertificate {
    let leafKey = try PrivateKey.generate(.p256)
    let leaf = try CertificateTemplate(
      subject: DistinguishedName(commonName: "Aether route"), altNames: [.dns(host)], role: .leaf([.serverAuth]),
      notBefore: now.adding(Self.backdating), notAfter: now.adding(Self.leafLifetime)
    ).issued(for: leafKey.publicKey, by: certificate, key: key)
    return try ServedCertificate(chain: Array(leaf.pem.utf8), key: leafKey.pem(), host: host)
  }
}
