import Crypto

/// The certificates that make the daemon's CA an intermediate of another CA.
///
/// The daemon's CA keeps its key and its self-signed certificate, so whoever trusts that one notices no change. The
/// other CA certifies the same key a second time, under any subject that it likes.
public struct UpstreamChain: Sendable, Equatable {
  private static let countMax = 16
  /// A chain that ends sooner than this is no longer used.
  private static let remainingMin = Duration.seconds(60)

  /// The certificate for the key of the daemon's CA.
  public let certificate: Certificate
  /// That certificate, followed by the others that are not roots.
  public let intermediates: [Certificate]
  public let roots: [Certificate]
  /// When the first of the intermediate certificates expires, or the last root that has signed one of them.
  public let notAfter: UnixTime

  public var pem: String { (intermediates + roots).map(\.pem).joined() }

  /// Reads the certificate for the daemon's CA, followed by further intermediate certificates and the roots.
  public init(pem: String) throws(IdentityError) {
    let all: [Certificate]
    do { all = try Certificate.bundle(pem: pem) } catch { throw Self.refusal("cannot be read: \(error.description)") }
    guard all.count <= Self.countMax else { throw Self.refusal("has more than \(Self.countMax) certificates") }
    guard all.allSatisfy(\.isAuthority) else {
      throw Self.refusal("has a certificate that is not that of a CA; each needs basicConstraints=CA:TRUE")
    }
    let roots = all.filter { $0.isSigned(by: $0.publicKey) }
    guard let first = all.first, !roots.contains(first) else {
      throw Self.refusal("must begin with the certificate that the other CA has issued, in PEM")
    }
    guard !roots.isEmpty else { throw Self.refusal("must include the self-signed root of the other CA") }
    let intermediates = all.filter { !roots.contains($0) }
    let signers = roots.filter { root in intermediates.contains { $0.isSigned(by: root.publicKey) } }
    let end = intermediates.map(\.notAfter).min() ?? first.notAfter
    certificate = first
    self.intermediates = intermediates
    self.roots = roots
    notAfter = min(end, signers.map(\.notAfter).max() ?? end)
  }

  /// Whether the CA can issue through this chain: the chain is for its current key, and does not expire right now.
  public func isUsable(by authority: CertificateAuthority, at now: UnixTime) -> Bool {
    certificate.publicKey == authority.certificate.publicKey && now.adding(Self.remainingMin) <= notAfter
  }

  /// Whether somebody who trusts only the roots accepts a leaf that comes with the intermediate certificates.
  func vouches(for leaf: Certificate, at now: UnixTime) -> Bool {
    (try? TrustAnchors(roots).verify(leaf, intermediates: intermediates, for: .serverAuth, at: now)) != nil
  }

  /// Refuses a chain through which the CA cannot issue valid identities. A trial shows that, whatever constraints the
  /// other CA has set.
  func check(for authority: CertificateAuthority, now: UnixTime) throws(IdentityError) {
    guard certificate.publicKey == authority.certificate.publicKey else {
      throw Self.refusal("begins with a certificate for another key; get a request with: aether pki upstream request")
    }
    guard isUsable(by: authority, at: now) else { throw Self.refusal("is valid only until \(notAfter)") }
    let trial = WorkloadName(owner: "root", kind: "cell", name: "trial")
    let key = try wrapping { () throws(CryptoError) in try PrivateKey.generate(.p256) }
    let chain: [Certificate]
    do {
      chain = try authority.issue(to: trial, for: key.publicKey, lifetime: Self.remainingMin, through: self, now: now)
    } catch {
      throw Self.refusal("cannot be used to issue certificates: \(error.description)")
    }
    for usage in ExtendedKeyUsage.allCases {
      do { try TrustAnchors(roots).verify(chain[0], intermediates: intermediates, for: usage, at: now) } catch {
        throw Self.refusal("would not make identities of \(authority.trustDomain) valid: \(error.description)")
      }
    }
  }

  private static func refusal(_ reason: String) -> IdentityError {
    .invalidArgument(field: "certificates", reason: reason)
  }

  // MARK: The file

  static func path(in directory: String) -> String { directory + "/ca-upstream.pem" }

  /// Returns the chain in a directory `pki`, or `nil` if the CA is not an intermediate. An empty file means the same.
  static func read(in directory: String) throws(IdentityError) -> UpstreamChain? {
    let file = path(in: directory)
    let stored = try wrapping { () throws(CryptoError) in try ProtectedFile.read(file) }
    guard let stored, stored.count > 0 else { return nil }
    do { return try UpstreamChain(pem: String(decoding: stored.exposed(), as: UTF8.self)) } catch {
      throw .inconsistentAuthority("\(file): \(error.description)")
    }
  }
}

extension CertificateAuthority {
  /// Returns a request with which another CA can certify this one's key.
  public func signingRequest() throws(IdentityError) -> CertificateRequest {
    try wrapping { () throws(CryptoError) in
      try CertificateRequest(subject: certificate.subject, altNames: certificate.altNames, key: key)
    }
  }
}
