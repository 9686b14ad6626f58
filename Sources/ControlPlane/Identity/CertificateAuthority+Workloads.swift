import Crypto
import JSON

/// Issues the identities of workloads, as the SPIFFE standards X509-SVID and JWT-SVID describe them.
extension CertificateAuthority {
  /// Some clients take the common name of a certificate without DNS names for a host name. This one cannot be one, so a
  /// workload cannot pose as a server by choosing its name.
  static let workloadSubject = DistinguishedName(commonName: "Aether workload", organization: "Aether")

  /// Issues an X.509-SVID.
  ///
  /// - Parameter upstream: The chain to another CA. If it is not usable, the SVID leads to this CA's own root.
  /// - Returns: The leaf, followed by the intermediate certificates.
  public func issue(
    to workload: WorkloadName, for publicKey: PublicKey, lifetime: Duration, through upstream: UpstreamChain?,
    now: UnixTime = .now()
  ) throws(IdentityError) -> [Certificate] {
    let id = try workload.spiffeID(in: trustDomain)
    let chain = upstream.flatMap { $0.isUsable(by: self, at: now) ? $0 : nil }
    let issuer = chain?.certificate ?? certificate
    func sign(hosts: [SubjectAltName]) throws(IdentityError) -> Certificate {
      let template = CertificateTemplate(
        subject: Self.workloadSubject, altNames: [.uri(id.description)] + hosts,
        role: .leaf([.serverAuth, .clientAuth]), notBefore: now.adding(.zero - lifetimes.clockSkew),
        notAfter: min(now.adding(lifetime), chain?.notAfter ?? certificate.notAfter))
      return try wrapping { () throws(CryptoError) in try template.issued(for: publicKey, by: issuer, key: key) }
    }
    var leaf = try sign(hosts: workload.hostName(in: trustDomain).map { [.dns($0)] } ?? [])
    // The name constraints of the other CA may forbid the host name.
    if let chain, !chain.vouches(for: leaf, at: now) { leaf = try sign(hosts: []) }
    return [leaf] + (chain?.intermediates ?? successors)
  }

  /// Issues a JWT-SVID.
  ///
  /// The CA's own key signs it, so that tokens follow the CA through rotation and revocation. A signature for a token
  /// cannot pass for one of a certificate, since the signed text of a token is never valid DER.
  public func issueToken(
    to workload: WorkloadName, audience: [String], lifetime: Duration, now: UnixTime = .now()
  ) throws(IdentityError) -> String {
    let id = try workload.spiffeID(in: trustDomain)
    let claims: JSONObject = [
      "iss": .string(SPIFFEID.scheme + trustDomain),
      "sub": .string(id.description),
      "aud": .array(audience.map(JSON.string)),
      "iat": .integer(now.seconds),
      "exp": .integer(now.adding(lifetime).seconds),
    ]
    return try CompactJWS.sign(claims, with: key, keyID: try JSONWebKey.thumbprint(key.publicKey))
  }
}
