import Crypto

/// The keys and certificates of one installation, as files under `<root>/pki`.
///
/// Certificates have mode 0644, keys mode 0600; each file is replaced atomically.
public struct PKIDirectory: Sendable {
  /// Paths of a key and its certificate, which is followed by those that lead to earlier authorities.
  public struct Pair: Sendable, Equatable {
    public let certificate: String
    public let key: String
  }

  public let authority: CertificateAuthority
  /// The authorities to trust: the present one, and earlier ones whose certificates may still be valid.
  public let trusted: [Certificate]
  /// The file with these in PEM.
  public let bundle: String
  /// The authorities whose clients the daemon accepts, in PEM: those of `bundle` and further ones.
  public let clientAuthorities: String
  public let server: Pair
  /// What the server presents: its certificate, and those that lead to earlier authorities.
  public let serverChain: [Certificate]
  public let client: Pair
  /// For listeners that Aurae's clients use.
  public let aurae: Pair
  /// Names of the pairs that were issued or renewed: `server`, `client`, `aurae`.
  public let renewed: [String]
  /// When the next certificate has to be renewed.
  public let renewalDue: UnixTime
  /// The chain that makes the CA an intermediate of another one, if there is one.
  public let upstream: UpstreamChain?

  /// The names for the certificates.
  public struct Names: Sendable {
    public var trustDomain: String
    public var server: WorkloadIdentity
    public var client: WorkloadIdentity
    /// DNS names and addresses under which the server is reached.
    public var serverNames: [SubjectAltName]

    public init(
      trustDomain: String = SPIFFEID.defaultTrustDomain, server: WorkloadIdentity = .daemon("local"),
      client: WorkloadIdentity = .client("local"),
      serverNames: [SubjectAltName] = [
        .dns("localhost"), .ip([127, 0, 0, 1]), .ip([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]),
      ]
    ) {
      self.trustDomain = trustDomain
      self.server = server
      self.client = client
      self.serverNames = serverNames
    }
  }

  /// What is replaced although it is still valid.
  public enum Rotation: Sendable {
    case none
    /// The keys and certificates of the daemon.
    case certificates
    /// The authority's key as well. Its certificates stay valid until they expire.
    case authority
  }

  /// Creates missing certificates and renews those that are about to expire, have another issuer or contain other
  /// names.
  ///
  /// A second call changes nothing. Concurrent calls of several processes wait for each other.
  ///
  /// - Parameter further: certificates of other authorities whose clients are accepted.
  public static func ensure(
    root: String, names: Names = Names(),
    lifetimes: CertificateAuthority.Lifetimes = CertificateAuthority.Lifetimes(), further: [Certificate] = [],
    rotation: Rotation = .none, now: UnixTime = .now()
  ) throws(IdentityError) -> PKIDirectory {
    let directory = directory(root)
    try wrapping { () throws(CryptoError) in try ProtectedFile.makeDirectory(directory, mode: 0o755) }
    let lock = try DirectoryLock(directory)
    defer { _ = lock }
    var authority = try CertificateAuthority.openLocked(
      directory, trustDomain: names.trustDomain, lifetimes: lifetimes, now: now)
    if case .authority = rotation { authority = try authority.replacingKey(in: directory, now: now) }
    let trusted = authority.trusted(at: now)
    let bundle = try write("\(directory)/bundle.pem", trusted)
    let upstream = try UpstreamChain.read(in: directory)
    // The other CA's roots only let workloads complete the handshake. `ClientTrust` accepts nothing that it has issued.
    let others = further + (upstream?.roots ?? []).filter { !further.contains($0) }
    let clientAuthorities = try write(
      "\(directory)/clients.pem", trusted + others.filter { !trusted.contains($0) })

    var renewed: [String] = []
    var serverChain: [Certificate] = []
    var due = lifetimes.authorityRenewal(of: authority.certificate)
    func ensure(
      _ name: String, _ identity: WorkloadIdentity, _ altNames: [SubjectAltName]
    ) throws(IdentityError) -> Pair {
      let pair = Pair(certificate: "\(directory)/\(name).pem", key: "\(directory)/\(name).key")
      let id = try identity.spiffeID(in: names.trustDomain)
      var certificate: Certificate?
      if case .none = rotation {
        certificate = present(pair, id: id, altNames: altNames, usage: identity.usage, authority: authority, now: now)
      }
      if certificate == nil {
        let key = try wrapping { () throws(CryptoError) in try PrivateKey.generate(.p256) }
        certificate = try authority.issue(identity, for: key.publicKey, names: altNames, now: now)
        try wrapping { () throws(CryptoError) in try key.store(pair.key) }
        renewed.append(name)
      }
      if let certificate {
        var chain = [certificate] + authority.successors
        if name == "server", let upstream, upstream.vouches(for: certificate, at: now) {
          chain += upstream.intermediates
        }
        _ = try write(pair.certificate, chain)
        if name == "server" { serverChain = chain }
        due = min(due, CertificateAuthority.renewal(of: certificate))
      }
      return pair
    }
    let server = try ensure("server", names.server, names.serverNames)
    let client = try ensure("client", names.client, [])
    let aurae = try ensure("aurae", names.server, [.dns(AuraeNames.server), .dns("localhost")])
    return PKIDirectory(
      authority: authority, trusted: trusted, bundle: bundle, clientAuthorities: clientAuthorities, server: server,
      serverChain: serverChain,
      client: client,
      aurae: aurae, renewed: renewed, renewalDue: due, upstream: upstream)
  }

  static func directory(_ root: String) -> String { "\(root)/pki" }

  /// Writes a file of certificates unless it has them.
  private static func write(_ path: String, _ certificates: [Certificate]) throws(IdentityError) -> String {
    let wanted = Secret(Array(certificates.map(\.pem).joined().utf8))
    try wrapping { () throws(CryptoError) in
      if try ProtectedFile.read(path) != wanted { try ProtectedFile.write(wanted.exposed(), to: path, mode: 0o644) }
    }
    return path
  }

  /// The certificate of a pair; `nil` if it has to be issued again, also because it cannot be read.
  private static func present(
    _ pair: Pair, id: SPIFFEID, altNames: [SubjectAltName], usage: Set<ExtendedKeyUsage>,
    authority: CertificateAuthority, now: UnixTime
  ) -> Certificate? {
    guard let certificate = try? ProtectedFile.readCertificate(pair.certificate),
      let key = try? PrivateKey.load(pair.key), certificate.publicKey == key.publicKey,
      Set(certificate.altNames) == Set([.uri(id.description)] + altNames), certificate.extendedKeyUsage == usage,
      !CertificateAuthority.needsRenewal(certificate, now: now),
      (try? authority.anchors.verify(certificate, for: .clientAuth, at: now)) != nil
    else { return nil }
    return certificate
  }
}
