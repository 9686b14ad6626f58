import Crypto

/// Aether's own certificate authority: a self-signed root that issues SPIFFE identities.
///
/// Before its certificate expires it is renewed with the same key, so that everything issued before stays valid. The
/// key is replaced only on request (``replacingKey(in:now:)``).
public struct CertificateAuthority: Sendable {
  /// Lifetimes of certificates.
  public struct Lifetimes: Sendable, Equatable {
    public var authority: Duration
    public var leaf: Duration
    /// Maximum lifetime that may be requested for a certificate.
    public var requestedMax: Duration
    /// Certificates are valid from this long before now, for peers whose clocks are behind.
    public var clockSkew: Duration

    public init(
      authority: Duration = .seconds(3650 * 86_400), leaf: Duration = .seconds(90 * 86_400),
      requestedMax: Duration = .seconds(365 * 86_400), clockSkew: Duration = .seconds(300)
    ) {
      self.authority = authority
      self.leaf = leaf
      self.requestedMax = requestedMax
      self.clockSkew = clockSkew
    }
  }

  public let trustDomain: String
  public let certificate: Certificate
  public let lifetimes: Lifetimes
  let key: PrivateKey
  /// Authorities with earlier keys, the latest first.
  public internal(set) var earlier: [EarlierAuthority] = []

  public var anchors: TrustAnchors { TrustAnchors([certificate]) }

  /// Creates a new authority in memory.
  public static func make(
    trustDomain: String = SPIFFEID.defaultTrustDomain, lifetimes: Lifetimes = Lifetimes(), now: UnixTime = .now()
  ) throws(IdentityError) -> CertificateAuthority {
    let key = try wrapping { () throws(CryptoError) in try PrivateKey.generate(.p256) }
    return try CertificateAuthority(key: key, trustDomain: trustDomain, lifetimes: lifetimes, now: now)
  }

  /// Creates a new authority in an existing directory, which a daemon can take over as its directory `pki`.
  ///
  /// - Throws: `inconsistentAuthority` when the directory has one.
  public static func create(
    in directory: String, trustDomain: String = SPIFFEID.defaultTrustDomain
  ) throws(IdentityError) -> CertificateAuthority {
    let lock = try DirectoryLock(directory)
    defer { _ = lock }
    for path in [keyPath(directory), certificatePath(directory)] {
      guard try wrapping({ () throws(CryptoError) in try ProtectedFile.read(path) }) == nil else {
        throw .inconsistentAuthority("\(path) already exists")
      }
    }
    return try openLocked(directory, trustDomain: trustDomain, lifetimes: Lifetimes(), now: .now())
  }

  /// Loads `ca.pem` and `ca.key` from a directory, or creates them there; renews the certificate when it is about to
  /// expire.
  public static func open(
    _ directory: String, trustDomain: String = SPIFFEID.defaultTrustDomain, lifetimes: Lifetimes = Lifetimes(),
    now: UnixTime = .now()
  ) throws(IdentityError) -> CertificateAuthority {
    try wrapping { () throws(CryptoError) in try ProtectedFile.makeDirectory(directory, mode: 0o755) }
    let lock = try DirectoryLock(directory)
    defer { _ = lock }
    return try openLocked(directory, trustDomain: trustDomain, lifetimes: lifetimes, now: now)
  }

  static func openLocked(
    _ directory: String, trustDomain: String, lifetimes: Lifetimes, now: UnixTime
  ) throws(IdentityError) -> CertificateAuthority {
    let keyPath = keyPath(directory)
    let certificatePath = certificatePath(directory)
    let stored = try wrapping { () throws(CryptoError) in try readKey(keyPath) }
    var storedCertificate = try wrapping { () throws(CryptoError) in
      try ProtectedFile.readCertificate(certificatePath)
    }
    guard let (storedKey, replacement) = stored else {
      if storedCertificate != nil {
        throw .inconsistentAuthority("\(certificatePath) exists, but its key \(keyPath) is missing")
      }
      let fresh = try make(trustDomain: trustDomain, lifetimes: lifetimes, now: now)
      // The key is written first: a key without a certificate is completed below, but a certificate without its key is
      // useless.
      try wrapping { () throws(CryptoError) in
        try fresh.key.store(keyPath)
        try store(fresh.certificate, certificatePath)
      }
      return fresh
    }
    if let replacement, let old = storedCertificate, old.publicKey != storedKey.publicKey {
      // The daemon was stopped while it replaced the key, after writing the new one.
      try wrapping { () throws(CryptoError) in try store(replacement, certificatePath) }
      storedCertificate = replacement
    }
    // An interrupted replacement may have listed the present authority already.
    let earlier = try EarlierAuthority.read(directory, now: now).filter { authority in
      authority.certificate.publicKey != storedKey.publicKey
    }
    if let storedCertificate {
      guard storedCertificate.publicKey == storedKey.publicKey else {
        throw .inconsistentAuthority("\(keyPath) does not belong to \(certificatePath)")
      }
      let found = try SPIFFEID(of: storedCertificate).trustDomain
      guard found == trustDomain else {
        throw .inconsistentAuthority(
          "\(certificatePath) has trust domain \(found), not \(trustDomain), which the configuration sets (trustDomain)"
        )
      }
      if storedCertificate.isValid(at: now), now < lifetimes.authorityRenewal(of: storedCertificate) {
        return CertificateAuthority(
          trustDomain: trustDomain, certificate: storedCertificate, lifetimes: lifetimes, key: storedKey,
          earlier: earlier)
      }
    }
    var renewed = try CertificateAuthority(
      key: storedKey, subject: storedCertificate?.subject, trustDomain: trustDomain, lifetimes: lifetimes, now: now)
    renewed.earlier = earlier
    try wrapping { () throws(CryptoError) in try store(renewed.certificate, certificatePath) }
    return renewed
  }

  static func keyPath(_ directory: String) -> String { "\(directory)/ca.key" }
  static func certificatePath(_ directory: String) -> String { "\(directory)/ca.pem" }

  /// The key, and the certificate that was written with it when it replaced an earlier one; `nil` without such a file.
  private static func readKey(_ path: String) throws(CryptoError) -> (PrivateKey, Certificate?)? {
    guard let text = try ProtectedFile.read(path, ownerOnly: true) else { return nil }
    let certificate = try PEM.blocks(text).first { $0.label == "CERTIFICATE" }
    return (
      try PrivateKey(pem: text),
      try certificate.map { (block) throws(CryptoError) in try Certificate(der: block.der.exposed()) }
    )
  }

  static func store(_ certificate: Certificate, _ path: String) throws(CryptoError) {
    try ProtectedFile.write(Array(certificate.pem.utf8), to: path, mode: 0o644)
  }

  private init(
    trustDomain: String, certificate: Certificate, lifetimes: Lifetimes, key: PrivateKey, earlier: [EarlierAuthority]
  ) {
    self.trustDomain = trustDomain
    self.certificate = certificate
    self.lifetimes = lifetimes
    self.key = key
    self.earlier = earlier
  }

  /// - Parameter subject: `nil`: that of a new authority.
  init(
    key: PrivateKey, subject: DistinguishedName? = nil, trustDomain: String, lifetimes: Lifetimes, now: UnixTime
  ) throws(IdentityError) {
    let id = try SPIFFEID(trustDomain: trustDomain, path: "")
    self.trustDomain = trustDomain
    self.lifetimes = lifetimes
    self.key = key
    certificate = try wrapping { () throws(CryptoError) in
      try CertificateTemplate(
        subject: subject ?? DistinguishedName(commonName: "Aether CA", organization: "Aether"),
        altNames: [.uri(id.description)],
        // Go counts the certificates that lead from here to later keys of this authority.
        role: .authority(pathLength: EarlierAuthority.countMax),
        // Clients keep copies of this certificate, which must stay valid if it was made while the clock was ahead.
        notBefore: UnixTime(0), notAfter: now.adding(lifetimes.authority)
      ).selfSigned(by: key)
    }
  }

  /// The names and extensions of a certificate.
  public enum Form: String, Sendable, CaseIterable {
    case aether
    /// As Aurae's scripts issue them for clients, with a SPIFFE ID in addition.
    case aurae
  }

  /// Issues an X.509 SVID.
  ///
  /// - Parameters:
  ///   - names: DNS names and addresses under which TLS clients may verify the holder.
  ///   - lifetime: `nil`: that of the daemon's own certificates.
  public func issue(
    _ identity: WorkloadIdentity, for key: PublicKey, names: [SubjectAltName] = [], lifetime: Duration? = nil,
    form: Form = .aether, now: UnixTime = .now()
  ) throws(IdentityError) -> Certificate {
    let id = try identity.spiffeID(in: trustDomain)
    for name in names {
      if case .uri = name { throw .invalidArgument(field: "names", reason: "an SVID has no URI other than its id") }
    }
    let lifetime = lifetime ?? lifetimes.leaf
    guard lifetime >= .seconds(1), lifetime <= max(lifetimes.requestedMax, lifetimes.leaf) else {
      throw .invalidArgument(
        field: "lifetime", reason: "must be 1 to \(lifetimes.requestedMax.components.seconds) seconds")
    }
    var template = CertificateTemplate(
      subject: DistinguishedName(commonName: String(identity.name.prefix(64)), organization: "Aether"),
      altNames: [.uri(id.description)] + names, role: .leaf(identity.usage),
      notBefore: now.adding(.zero - lifetimes.clockSkew), notAfter: min(now.adding(lifetime), certificate.notAfter))
    if form == .aurae {
      guard case .client(let name) = identity, name.utf8.count + AuraeNames.suffix.utf8.count <= 64 else {
        throw .invalidArgument(
          field: "name", reason: "must be that of a client, with up to \(64 - AuraeNames.suffix.utf8.count) characters")
      }
      template.subject = DistinguishedName(commonName: name + AuraeNames.suffix, organization: "Aurae")
      template.role = .leaf([])
      template.keyUsage = Set(CertificateTemplate.KeyUsage.allCases)
    }
    return try wrapping { () throws(CryptoError) in
      try template.issued(for: key, by: certificate, key: self.key)
    }
  }

  /// Whether less than a third of its lifetime is left, or it is not valid now.
  public static func needsRenewal(_ certificate: Certificate, now: UnixTime) -> Bool {
    !certificate.isValid(at: now) || now >= renewal(of: certificate)
  }

  /// When less than a third of its lifetime is left.
  static func renewal(of certificate: Certificate) -> UnixTime {
    let life = certificate.notAfter.seconds - certificate.notBefore.seconds
    return UnixTime(certificate.notAfter.seconds - life / 3 + 1)
  }
}

/// Names in the certificates of Aurae.
public enum AuraeNames {
  /// Of the common names of clients.
  public static let suffix = ".unsafe.aurae.io"
  /// Under which its clients verify every server, whatever its address is.
  public static let server = "server" + suffix
}

extension CertificateAuthority.Lifetimes {
  /// When an authority's certificate is renewed: while it still outlives every certificate that it issues.
  func authorityRenewal(of certificate: Certificate) -> UnixTime {
    certificate.notAfter.adding(.zero - max(leaf + leaf, min(requestedMax, authority / 2)))
  }
}

extension ProtectedFile {
  /// The first certificate of a PEM file; `nil` when there is no such file.
  static func readCertificate(_ path: String) throws(CryptoError) -> Certificate? {
    guard let text = try read(path) else { return nil }
    return try Certificate(pem: String(decoding: text.exposed(), as: UTF8.self))
  }
}
