import Bytes
import Crypto
import HTTPServer
import Identity
import Model
import Net
import Synchronization
import System

/// Issues the certificates of the Node API. It is not the authority of users and workloads, so neither kind of
/// certificate opens the other's doors.
struct LinkAuthority: Sendable {
  static let trustDomain = "nodes.aether"
  /// What every control plane presents, so that it may be reached under any address.
  static let serverID = "spiffe://\(trustDomain)/gateway/control-plane"
  /// For clients that cannot verify a URI.
  static let serverName = "control-plane"
  private static let year = Duration.seconds(365 * 86_400)

  private let authority: CertificateAuthority
  /// The certificates of the CAs that nodes accept, starting with this one. There are two during a rotation.
  let trusted: [Certificate]

  init(in state: String) async throws {
    authority = try await Thread.attempt(name: "cluster") {
      try ProtectedFile.makeDirectory(SavedNode.folder(in: state), mode: 0o700)
      return try Self.open(Self.folder(in: state))
    }
    trusted = try await Thread.attempt(name: "cluster") { try AuthorityRotation(state: state).trusted() }
  }

  static func folder(in state: String) -> String { SavedNode.folder(in: state) + "/authority" }

  /// Opens the CA in a folder, or creates one there. It blocks.
  static func open(_ folder: String) throws -> CertificateAuthority {
    // Valid since 1970, for machines that start without knowing the date.
    let lifetimes = CertificateAuthority.Lifetimes(
      authority: year * 100, requestedMax: year * 50, clockSkew: .seconds(UnixTime.now().seconds))
    return try CertificateAuthority.open(folder, trustDomain: trustDomain, lifetimes: lifetimes)
  }

  var certificate: Certificate { authority.certificate }
  /// The ``trusted`` certificates in PEM.
  var bundle: String { trusted.map(\.pem).joined() }

  /// Issues the certificate of an etcd member. Its host has the CA's key as well, so a short life would gain nothing.
  func issueForEtcd(_ key: PublicKey, names: [SubjectAltName]) throws -> Certificate {
    try authority.issue(.gateway("etcd"), for: key, names: names, lifetime: Self.year * 50)
  }

  func issue(worker name: String, for key: PublicKey, lifetime: Duration) throws -> Certificate {
    try authority.issue(.node(name), for: key, lifetime: lifetime)
  }

  /// For the listener. Clients without a certificate can only join.
  func server() throws -> TLSContext {
    var tls = try own(.gateway("control-plane"))
    tls.clientCertificates = .optional
    return try TLSContext(server: tls)
  }

  func follower(_ name: String) throws -> TLSContext { try TLSContext(client: own(.daemon(name))) }

  /// The key exists only in this process, which has that of the authority as well, so a short life would gain nothing.
  private func own(_ identity: WorkloadIdentity) throws -> TLSConfiguration {
    let key = try PrivateKey.generate(.p256)
    let leaf = try authority.issue(
      identity, for: key.publicKey, names: [.dns(Self.serverName)], lifetime: Self.year * 50)
    return try TLSConfiguration(authority: bundle, chain: leaf.pem + certificate.pem, key: key)
  }
}

/// Whom a verified certificate was issued for.
struct Holder: Sendable {
  /// By their bytes. Every stream asks, and parsing one takes OpenSSL longer than a relayed request.
  private static let known = Mutex<[[UInt8]: Holder]>([:])
  private static let knownMax = 10_000

  let peer: Peer
  let name: String
  let key: PublicKey
  let fingerprint: String

  static func of(_ presented: PeerCertificate?) throws -> Holder {
    guard let der = presented?.der else { throw APIError(.unauthenticated, "the certificate of a node is needed") }
    if let holder = known.withLock({ $0[der] }) { return holder }
    let holder = try Holder(Certificate(der: der))
    known.withLock { known in
      if known.count == knownMax { known = [:] }
      known[der] = holder
    }
    return holder
  }

  private init(_ certificate: Certificate) throws {
    switch try? WorkloadIdentity(SPIFFEID(of: certificate)) {
    case .node(let name): (peer, self.name) = (.worker(name), name)
    case .daemon(let name): (peer, self.name) = (.follower(name), name)
    default: throw APIError(.unauthenticated, "the certificate is not a node certificate")
    }
    key = certificate.publicKey
    fingerprint = try key.fingerprint()
  }
}

extension TLSConfiguration {
  /// For the Node API, with texts in PEM.
  init(authority: String, chain: String? = nil, key: PrivateKey? = nil) throws {
    self.init()
    (alpn, trustRoots) = (["h2"], .text(Array(authority.utf8)))
    if let chain, let key { identity = Identity(chain: .text(Array(chain.utf8)), key: .text(try key.pem().exposed())) }
  }
}

extension PublicKey {
  /// SHA-256, in hexadecimal digits.
  func fingerprint() throws -> String { Hex.encode(Digest.sha256(try der())) }
}
