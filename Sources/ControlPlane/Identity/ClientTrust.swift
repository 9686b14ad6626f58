import Crypto

/// A further certificate authority whose clients are accepted.
public struct FurtherAuthority: Sendable {
  public let file: String
  /// The authority's certificates, including intermediate ones that issue certificates.
  public let certificates: [Certificate]
  /// The roles of everybody who has a certificate of this authority.
  public let roles: Set<String>

  /// - Parameter file: PEM.
  public init(file: String, roles: Set<String> = []) throws(IdentityError) {
    let certificates = try wrapping { () throws(CryptoError) -> [Certificate] in
      guard let text = try ProtectedFile.read(file) else {
        throw .file(path: file, operation: "open", reason: "no such file")
      }
      return try Certificate.bundle(pem: String(decoding: text.exposed(), as: UTF8.self))
    }
    guard certificates.contains(where: { $0.isAuthority && $0.subject == $0.issuer }) else {
      throw .inconsistentAuthority("\(file) has no self-signed CA certificate")
    }
    self.file = file
    self.certificates = certificates
    self.roles = roles
  }
}

/// Who presented a client certificate.
public struct CertificateHolder: Sendable, Equatable {
  /// The name as a user and owner: `ada` for `spiffe://DOMAIN/client/ada`, `node/worker-1` for other identities.
  public var name: String
  /// `nil` for a certificate without one, from a further authority.
  public var id: SPIFFEID?
  /// The roles that a further authority gives; `nil`: those of the daemon's own list of users.
  public var roles: Set<String>?
  public var expiresAt: UnixTime
  /// The workload, if the certificate is one from the Workload API. Its `name` is then its SPIFFE ID.
  public var workload: WorkloadName?
}

/// Decides whose client certificates are accepted. A value without I/O.
public struct ClientTrust: Sendable {
  public var trustDomain: String
  /// Certificates of the daemon's own authority, the present and earlier ones.
  public var own: [Certificate]
  public var further: [FurtherAuthority]
  public var issued: IssuedCertificates

  /// The certificates of the daemon's own authority that have not been revoked.
  var unrevoked: [Certificate] { own.filter { issued.revocation(of: $0.serialHex) == nil } }

  /// Verifies a certificate completely: signatures, validity, purpose, identity, revocation.
  ///
  /// - Throws: `certificateRejected` with the reason.
  public func holder(of certificate: Certificate, now: UnixTime) throws(IdentityError) -> CertificateHolder {
    if now < certificate.notBefore {
      throw .certificateRejected("it is not valid before \(certificate.notBefore)")
    }
    guard now <= certificate.notAfter else {
      throw .certificateRejected("it expired at \(certificate.notAfter)")
    }
    if let time = issued.revocation(of: certificate.serialHex) {
      throw .certificateRejected("it was revoked at \(time)")
    }
    if let holder = workloadHolder(certificate) { return holder }
    var refusal: CryptoError?
    if isSigned(certificate, by: unrevoked, now, &refusal) { return try ownHolder(certificate) }
    for authority in further where isSigned(certificate, by: authority.certificates, now, &refusal) {
      return try holder(certificate, of: authority)
    }
    throw .certificateRejected(
      refusal?.description ?? "neither this daemon's CA nor one of `authorities` signed it")
  }

  /// - Parameter refusal: why a certificate that names one of the authorities as its issuer is not accepted.
  private func isSigned(
    _ certificate: Certificate, by authorities: [Certificate], _ now: UnixTime, _ refusal: inout CryptoError?
  ) -> Bool {
    do {
      try TrustAnchors(authorities).verify(certificate, for: .clientAuth, at: now)
      return true
    } catch {
      if authorities.contains(where: { $0.subject == certificate.issuer }) { refusal = error }
      return false
    }
  }

  /// Returns the holder of a certificate that the daemon's CA has issued to a workload. Only the CA's key is compared,
  /// because the certificate names as its issuer whatever subject an upstream CA has given to that key.
  private func workloadHolder(_ certificate: Certificate) -> CertificateHolder? {
    guard let id = try? SPIFFEID(of: certificate), id.trustDomain == trustDomain, let workload = WorkloadName(id),
      unrevoked.contains(where: { certificate.isSigned(by: $0.publicKey) })
    else { return nil }
    return CertificateHolder(
      name: id.description, id: id, roles: [], expiresAt: certificate.notAfter, workload: workload)
  }

  private func ownHolder(_ certificate: Certificate) throws(IdentityError) -> CertificateHolder {
    let id = try identity(certificate)
    guard id.trustDomain == trustDomain else {
      throw .certificateRejected("its trust domain is \(id.trustDomain), not \(trustDomain)")
    }
    return CertificateHolder(name: try name(of: id), id: id, roles: nil, expiresAt: certificate.notAfter)
  }

  private func holder(
    _ certificate: Certificate, of authority: FurtherAuthority
  ) throws(IdentityError) -> CertificateHolder {
    // Without a SPIFFE ID, other URIs do not matter.
    if certificate.uris.contains(where: { $0.utf8.starts(with: SPIFFEID.scheme.utf8) }) {
      let id = try identity(certificate)
      guard id.trustDomain != trustDomain else {
        throw .certificateRejected(
          "\(authority.file) does not issue identities of \(trustDomain), the trust domain of this daemon: "
            + "each CA needs its own trustDomain")
      }
      // Any user of another daemon can get such a certificate, so it must not have the roles of that CA's clients.
      if WorkloadName(id) != nil, certificate.subject.commonName == CertificateAuthority.workloadSubject.commonName {
        throw .certificateRejected("\(id) is a workload of another cluster, and `authorities` admits only users")
      }
      return CertificateHolder(
        name: try name(of: id), id: id, roles: authority.roles, expiresAt: certificate.notAfter)
    }
    var name = certificate.subject.commonName
    if name.utf8.count > AuraeNames.suffix.utf8.count, name.hasSuffix(AuraeNames.suffix) {
      name.removeLast(AuraeNames.suffix.count)
    }
    guard !name.isEmpty, name.unicodeScalars.allSatisfy({ $0.value > 31 && $0.value != 127 }) else {
      throw .certificateRejected("it has neither a SPIFFE ID nor a common name")
    }
    return CertificateHolder(name: name, id: nil, roles: authority.roles, expiresAt: certificate.notAfter)
  }

  private func identity(_ certificate: Certificate) throws(IdentityError) -> SPIFFEID {
    do { return try SPIFFEID(of: certificate) } catch {
      throw .certificateRejected("its identity cannot be used: \(error.description)")
    }
  }

  private func name(of id: SPIFFEID) throws(IdentityError) -> String {
    let name = id.holder
    guard !name.isEmpty, name.utf8.count <= 255 else {
      throw .certificateRejected("\(id) does not name a holder of up to 255 bytes")
    }
    return name
  }
}
