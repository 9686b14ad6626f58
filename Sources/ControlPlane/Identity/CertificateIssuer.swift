import Async
import Crypto
import Dispatch
import JSON
import Synchronization

/// The certificates of one daemon: its own, those that it issues, and which clients it accepts. Everything is in files
/// of its directory ``PKIDirectory``, each replaced atomically.
public final class CertificateIssuer: Sendable {
  private struct State: Sendable {
    var directory: PKIDirectory
    var trust: ClientTrust
    /// Counts changes of `trust`.
    var revision: UInt64 = 0
  }

  /// A certificate that was verified.
  private struct Known: Sendable {
    var holder: CertificateHolder
    var revision: UInt64
    var verifiedAt: UnixTime
  }

  private static let knownMax = 10_000
  /// How long the result of a verification is used, unless something changes.
  private static let knownFor = Duration.seconds(300)
  private static let listBytesMax = 64 << 20

  private let root: String
  private let names: PKIDirectory.Names
  private let lifetimes: CertificateAuthority.Lifetimes
  private let clock: @Sendable () -> UnixTime
  private let retention: ExpiredRetention
  private let state: Mutex<State>
  private let known = Mutex<[[UInt8]: Known]>([:])
  /// Counts the times at which ``bundle`` may have changed.
  public let changeCount = Monitor(0)
  /// Changes are made one after the other on this queue, since writing blocks.
  private let writing = DispatchQueue(label: "aether.certificates")

  /// Creates and renews what is necessary.
  ///
  /// - Parameters:
  ///   - root: the directory that contains, or will contain, `pki`.
  ///   - further: other authorities whose clients are accepted.
  public init(
    root: String, names: PKIDirectory.Names = PKIDirectory.Names(),
    lifetimes: CertificateAuthority.Lifetimes = CertificateAuthority.Lifetimes(), further: [FurtherAuthority] = [],
    retention: ExpiredRetention = ExpiredRetention(), clock: @escaping @Sendable () -> UnixTime = { .now() }
  ) throws(IdentityError) {
    self.root = root
    self.names = names
    self.lifetimes = lifetimes
    self.retention = retention
    self.clock = clock
    let now = clock()
    let directory = try PKIDirectory.ensure(
      root: root, names: names, lifetimes: lifetimes, further: further.flatMap(\.certificates), now: now)
    let issued = try CertificateIssuer.list(root)
    state = Mutex(
      State(
        directory: directory,
        trust: ClientTrust(
          trustDomain: names.trustDomain, own: directory.trusted, further: further, issued: issued)))
  }

  public var directory: PKIDirectory { state.withLock { $0.directory } }
  public var trustDomain: String { names.trustDomain }
  /// What was issued on request and is valid.
  public var issued: [IssuedCertificates.Entry] { state.withLock { $0.trust.issued }.valid(at: clock()) }

  /// What verifies the identities of workloads.
  public var bundle: TrustBundle {
    let (trust, upstream) = state.withLock { ($0.trust, $0.directory.upstream) }
    return TrustBundle(trustDomain: trustDomain, authorities: trust.unrevoked, upstream: upstream)
  }

  /// The other CAs whose clients are accepted.
  public var furtherAuthorities: [FurtherAuthority] { state.withLock { $0.trust.further } }

  /// Returns what was issued on request, is not revoked, and had not expired at that time.
  public func issued(validAt time: UnixTime) -> [IssuedCertificates.Entry] {
    state.withLock { $0.trust.issued }.valid(at: time)
  }

  /// When a certificate was revoked here; `nil`: it was not.
  public func revocation(of serial: String) -> UnixTime? { state.withLock { $0.trust.issued.revocation(of: serial) } }

  // MARK: Clients

  /// Verifies the certificate of a client. Results are remembered for a few minutes, but a revocation, the end of its
  /// validity and changed authorities have an effect at once.
  ///
  /// - Throws: `certificateRejected` with the reason.
  public func holder(der: [UInt8]) throws(IdentityError) -> CertificateHolder {
    let (trust, revision) = state.withLock { ($0.trust, $0.revision) }
    let now = clock()
    let digest = Digest.sha256(der)
    if let entry = known.withLock({ $0[digest] }), entry.revision == revision, now <= entry.holder.expiresAt,
      entry.verifiedAt <= now, now < entry.verifiedAt.adding(CertificateIssuer.knownFor)
    {
      return entry.holder
    }
    let certificate: Certificate
    do { certificate = try Certificate(der: der) } catch { throw .certificateRejected(error.description) }
    let holder = try trust.holder(of: certificate, now: now)
    known.withLock { known in
      if known.count >= CertificateIssuer.knownMax { known.removeAll(keepingCapacity: true) }
      known[digest] = Known(holder: holder, revision: revision, verifiedAt: now)
    }
    return holder
  }

  // MARK: Changes

  /// Accepts the clients of one more authority; listeners do so after the next ``renew(_:)``. If it is known already,
  /// its clients keep the roles that they have.
  public func trust(_ authority: FurtherAuthority) { state.withLock { $0.trust.further.append(authority) } }

  /// Issues a certificate for the key of a signing request. It is listed on disk before this returns.
  public func issue(
    _ identity: WorkloadIdentity, for request: CertificateRequest, names: [SubjectAltName] = [],
    lifetime: Duration? = nil, form: CertificateAuthority.Form = .aether
  ) async throws(IdentityError) -> Certificate {
    try await serially { [self] () throws(IdentityError) in
      let now = clock()
      let certificate = try directory.authority.issue(
        identity, for: request.publicKey, names: names, lifetime: lifetime, form: form, now: now)
      let holder = try identity.spiffeID(in: trustDomain).holder
      try change { (list) throws(IdentityError) in
        try list.add(certificate, holder: holder, now: now, retention: retention)
      }
      return certificate
    }
  }

  /// Revokes the certificates of a holder, or one by its serial number; applies from the next request on.
  ///
  /// The serial number may be that of an earlier authority: then nothing that it issued is accepted any more.
  ///
  /// - Returns: how many were revoked.
  public func revoke(_ text: String) async throws(IdentityError) -> Int {
    try await serially { [self] () throws(IdentityError) in
      guard IssuedCertificates.serial(text) != directory.authority.certificate.serialHex else {
        throw .invalidArgument(
          field: "name",
          reason: "is the serial number of this daemon's current CA; first replace it: "
            + "aether pki rotate --authority")
      }
      return try change { (list) throws(IdentityError) in try list.revoke(text, now: clock()) }
    }
  }

  /// Revokes all certificates of a holder, if there are any.
  public func revoke(holder: String) async throws(IdentityError) -> Int {
    try await serially { [self] () throws(IdentityError) in
      try change { (list) throws(IdentityError) in list.revoke(holder: holder, now: clock()) ?? 0 }
    }
  }

  /// Renews the daemon's certificates that are about to expire, or those of `rotation`, and reads the files of further
  /// authorities again.
  ///
  /// - Returns: the names of the pairs that were renewed.
  @discardableResult
  public func renew(_ rotation: PKIDirectory.Rotation = .none) async throws(IdentityError) -> [String] {
    try await serially { [self] () throws(IdentityError) in
      let now = clock()
      var further: [FurtherAuthority] = []
      for authority in state.withLock({ $0.trust.further }) {
        further.append(try FurtherAuthority(file: authority.file, roles: authority.roles))
      }
      let renewed = try PKIDirectory.ensure(
        root: root, names: names, lifetimes: lifetimes, further: further.flatMap(\.certificates), rotation: rotation,
        now: now)
      state.withLock { [further] state in
        state.directory = renewed
        state.trust.own = renewed.trusted
        state.trust.further = further
        state.revision += 1
      }
      return renewed.renewed
    }
  }

  /// Checks and stores the chain that makes the CA an intermediate, or removes it. The next ``renew(_:)`` uses it.
  public func setUpstream(_ chain: UpstreamChain?) async throws(IdentityError) {
    try await serially { [self] () throws(IdentityError) in
      try chain?.check(for: directory.authority, now: clock())
      let path = UpstreamChain.path(in: PKIDirectory.directory(root))
      let bytes = Array((chain?.pem ?? "").utf8)
      try wrapping { () throws(CryptoError) in try ProtectedFile.write(bytes, to: path, mode: 0o644) }
    }
  }

  /// Reads the list of issued certificates again, after another control plane has changed it.
  public func reloadIssued() async throws(IdentityError) {
    try await serially { [self] () throws(IdentityError) in
      let issued = try CertificateIssuer.list(root)
      state.withLock { state in
        state.trust.issued = issued
        state.revision += 1
      }
    }
  }

  private func serially<Value: Sendable>(
    _ body: @escaping @Sendable () throws(IdentityError) -> Value
  ) async throws(IdentityError) -> Value {
    let result: Result<Value, IdentityError> = await withCheckedContinuation { continuation in
      writing.async { continuation.resume(returning: Result { () throws(IdentityError) in try body() }) }
    }
    changeCount.update { $0 += 1 }
    return try result.get()
  }

  // MARK: List

  private static func listPath(_ root: String) -> String { PKIDirectory.directory(root) + "/issued.json" }

  private static func list(_ root: String) throws(IdentityError) -> IssuedCertificates {
    let path = listPath(root)
    guard let stored = try wrapping({ () throws(CryptoError) in try ProtectedFile.read(path, sizeMax: listBytesMax) })
    else { return IssuedCertificates() }
    do {
      return try IssuedCertificates(
        JSON.parse(stored.exposed(), limits: JSONLimits(depthMax: 8, sizeMax: listBytesMax)))
    } catch let error as IdentityError {
      guard case .malformedCertificates(let reason) = error else { throw error }
      throw .malformedCertificates("\(path): \(reason)")
    } catch { throw .malformedCertificates("\(path): \(error)") }
  }

  /// Changes the list on disk, then in memory. Only on `writing`.
  private func change<Value>(
    _ body: (inout IssuedCertificates) throws(IdentityError) -> Value
  ) throws(IdentityError) -> Value {
    var changed = state.withLock { $0.trust.issued }
    let value = try body(&changed)
    let bytes = changed.json.bytes()
    try wrapping { () throws(CryptoError) in
      try ProtectedFile.write(bytes, to: CertificateIssuer.listPath(root), mode: 0o600)
    }
    state.withLock { [changed] state in
      state.trust.issued = changed
      state.revision += 1
    }
    return value
  }
}
