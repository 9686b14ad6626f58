import Crypto

/// An authority whose key was replaced. What it issued stays valid until it expires.
public struct EarlierAuthority: Sendable, Equatable {
  /// Older ones are forgotten.
  static let countMax = 8

  public let certificate: Certificate
  /// The key of the next authority, signed by this one: peers that only know this authority accept the next one, too
  /// ("new with old" of RFC 4210 section 4.4).
  public let successor: Certificate

  /// When everything that it issued has expired.
  public func trustedUntil(_ lifetimes: CertificateAuthority.Lifetimes) -> UnixTime {
    min(certificate.notAfter, successor.notBefore.adding(lifetimes.clockSkew + lifetimes.requestedMax))
  }

  private static func path(_ directory: String) -> String { "\(directory)/ca-earlier.pem" }

  /// Those that have not expired, the latest first.
  static func read(_ directory: String, now: UnixTime) throws(IdentityError) -> [EarlierAuthority] {
    let path = path(directory)
    let certificates = try wrapping { () throws(CryptoError) -> [Certificate] in
      guard let text = try ProtectedFile.read(path) else { return [] }
      return try Certificate.bundle(pem: String(decoding: text.exposed(), as: UTF8.self))
    }
    guard certificates.count.isMultiple(of: 2) else {
      throw .inconsistentAuthority("\(path) does not have two certificates for each previous CA")
    }
    return stride(from: 0, to: certificates.count, by: 2)
      .map { EarlierAuthority(certificate: certificates[$0], successor: certificates[$0 + 1]) }
      .filter { $0.certificate.notAfter >= now }
  }

  static func write(_ authorities: [EarlierAuthority], _ directory: String) throws(IdentityError) {
    let text = authorities.map { $0.certificate.pem + $0.successor.pem }.joined()
    try wrapping { () throws(CryptoError) in
      try ProtectedFile.write(Array(text.utf8), to: path(directory), mode: 0o644)
    }
  }
}

extension CertificateAuthority {
  /// The certificates of authorities whose certificates are accepted: this one's, and earlier ones.
  public func trusted(at now: UnixTime) -> [Certificate] {
    [certificate] + earlier.filter { $0.trustedUntil(lifetimes) >= now }.map(\.certificate)
  }

  /// What a server sends after its certificate, so that clients that only know an earlier authority accept it.
  var successors: [Certificate] {
    var chain: [Certificate] = []
    var key = certificate.publicKey
    for authority in earlier where authority.successor.publicKey == key {
      chain.append(authority.successor)
      key = authority.certificate.publicKey
    }
    return chain
  }

  /// The authority with a new key, in the files of a locked directory. The old key is gone.
  func replacingKey(in directory: String, now: UnixTime) throws(IdentityError) -> CertificateAuthority {
    let key = try wrapping { () throws(CryptoError) in try PrivateKey.generate(.p256) }
    // With the same name the successor's certificate is self-issued, which does not count as an intermediate authority,
    // of which the old one allows none (RFC 5280 section 4.2.1.9).
    var next = try CertificateAuthority(
      key: key, subject: certificate.subject, trustDomain: trustDomain, lifetimes: lifetimes, now: now)
    let successor = try wrapping { () throws(CryptoError) in
      try CertificateTemplate(
        subject: next.certificate.subject, altNames: next.certificate.altNames,
        // Some verifiers count self-issued certificates all the same.
        role: .authority(pathLength: EarlierAuthority.countMax), notBefore: now.adding(.zero - lifetimes.clockSkew),
        notAfter: min(certificate.notAfter, next.certificate.notAfter)
      ).issued(for: key.publicKey, by: certificate, key: self.key)
    }
    next.earlier = Array(
      ([EarlierAuthority(certificate: certificate, successor: successor)] + earlier).prefix(EarlierAuthority.countMax))
    try EarlierAuthority.write(next.earlier, directory)
    try wrapping { () throws(CryptoError) in
      // The key's file also holds the certificate. From here on the new authority is in effect, even if the next write
      // does not happen.
      try key.store(CertificateAuthority.keyPath(directory), with: next.certificate)
      try CertificateAuthority.store(next.certificate, CertificateAuthority.certificatePath(directory))
    }
    return next
  }
}
