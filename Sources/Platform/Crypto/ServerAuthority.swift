/// A root that signs only certificates of servers, with keys of P-256.
public struct ServerAuthority: Sendable {
  public let certificate: Certificate
  public let key: PrivateKey

  public init(certificate: Certificate, key: PrivateKey) {
    self.certificate = certificate
    self.key = key
  }

  public init(named name: String, from start: UnixTime, until end: UnixTime) throws(CryptoError) {
    key = try PrivateKey.generate(.p256)
    certificate = try CertificateTemplate(
      subject: DistinguishedName(commonName: name), role: .authority(pathLength: 0), notBefore: start, notAfter: end
    ).selfSigned(by: key)
  }

  /// With a new key.
  public func issue(named name: String, for host: SubjectAltName, from start: UnixTime, until end: UnixTime)
    throws(CryptoError) -> (certificate: Certificate, key: PrivateKey)
  {
    let own = try PrivateKey.generate(.p256)
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: name), altNames: [host], role: .leaf([.serverAuth]), notBefore: start,
      notAfter: end)
    return (try template.issued(for: own.publicKey, by: certificate, key: key), own)
  }
}
