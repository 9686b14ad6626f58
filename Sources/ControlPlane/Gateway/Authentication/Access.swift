import Crypto
import Dialer
import Glibc
import HTTP
import HTTPClient
import Identity
import JSON
import Model
import Net

/// Authentication: the daemon's own users, those of a configured issuer, holders of client certificates, and the
/// accounts of this machine that administer the daemon.
public struct Access: Sendable {
  public struct Settings: Sendable {
    /// Expected `iss` claim; any issuer when absent.
    public var issuer: String?
    public var audience = "aether"
    /// `https://` URL or path of the JSON Web Key Set.
    public var keySet: String?
    /// Users of that issuer are the same people as the accounts of this machine with the same names.
    public var namesAreAccounts = false
    /// `profile: zid`: the issuer's tokens must be as ``ZIDProfile`` says.
    public var isZID = false

    public init() {}

    public init(_ json: JSON, path: String) throws(APIError) {
      var reader = try FieldReader(json, path: path)
      issuer = try reader.optionalString("issuer")
      if let audience = try reader.optionalString("audience") { self.audience = audience }
      keySet = try reader.optionalString("keySet")
      namesAreAccounts = try reader.optionalBool("namesAreAccounts") ?? false
      if let profile = try reader.optionalString("profile") {
        guard profile == "zid" else {
          throw .invalid(reader.path("profile"), "is \"\(profile.prefix(80))\"", accepted: "zid")
        }
        guard let issuer else { throw .invalid(reader.path("profile"), "needs \(reader.path("issuer"))") }
        (isZID, keySet) = (true, keySet ?? issuer + "/.well-known/jwks.json")
      }
      try reader.refuseUnknown()
    }
  }

  /// The daemon's own users.
  public let users: UserIssuer
  /// The daemon's certificates, and those that it issues.
  public let certificates: CertificateIssuer
  /// TLS for listeners whose clients may, or must, have a certificate.
  public let tls: ListenerTLS
  /// `nil` unless the development issuer is enabled.
  let development: DevelopmentIssuer?
  let accounts = LocalAccounts()
  let issuedRoles = IssuedRoles()
  private let verifier: TokenVerifier
  private let namesAreAccounts: Bool
  private let zidIssuer: String?
  let configuredIssuer: String?

  /// Connections from this machine do not expire.
  static let localLifetime = Duration.seconds(10 * 365 * 86_400)

  /// - Throws: ``APIError`` that names an invalid setting.
  public init(
    _ settings: Settings, users: UserIssuer, certificates: CertificateIssuer, development: DevelopmentIssuer?,
    identity: GivenIdentity? = nil
  ) throws {
    self.users = users
    self.certificates = certificates
    tls = ListenerTLS(certificates, identity: identity)
    if let identity { users.use(try identity.authority()) }
    self.development = development
    namesAreAccounts = settings.namesAreAccounts
    configuredIssuer = settings.issuer
    zidIssuer = settings.isZID ? settings.issuer : nil
    verifier = TokenVerifier(
      [try users.trusted()] + (try settings.trusted().map { [$0] } ?? [])
        + (try development.map { [try $0.trusted()] } ?? []))
  }

  /// The account that runs the daemon.
  public static var ownAccount: String { LocalAccounts.name(geteuid()) }

  /// Identifies the account of this machine that opened the Unix socket.
  func authenticate(local peer: PeerCredentials) throws(APIError) -> Caller {
    let name = LocalAccounts.name(peer.user)
    guard accounts.isAdministrator(peer) else {
      throw APIError(.forbidden, "\(name) is neither root nor in the group \(LocalAccounts.groupName)")
    }
    return Caller(user: name, expiresAt: Timestamp.now() + Access.localLifetime, roles: [Caller.administrator])
  }

  /// - Throws: ``APIError`` `unauthenticated` that describes the problem with the token, but never contains the token;
  ///   `unavailable` when the keys to verify it cannot be fetched.
  func authenticate(token: String) async throws(APIError) -> Caller {
    if verifier.recall(token) == nil, let workload = try workloadCaller(token: token) { return workload }
    let principal = try await verify(token)
    let roles: Set<String>
    // Roles of the daemon's own users are looked up now, so that changes apply to existing tokens.
    do { roles = principal.issuer == UserIssuer.issuerName ? try users.roles(of: principal) : principal.roles } catch {
      throw Access.failure(error)
    }
    return try caller(principal.owner, roles, of: principal.issuer, expiresAt: Timestamp(principal.expiresAt))
  }

  /// Checks signature and claims, but not whether the token has been revoked.
  func verify(_ token: String) async throws(APIError) -> Principal {
    do throws(IdentityError) {
      let verified = try await verifier.verify(token)
      return verified.issuer == zidIssuer ? try ZIDProfile.check(verified, token: token) : verified
    } catch { throw Access.failure(error) }
  }

  static func failure(_ error: IdentityError) -> APIError {
    APIError(
      error.isRefusal ? .unauthenticated : .unavailable, error.description,
      field: error.isRefusal ? nil : "Authorization", cause: error.isExpiry ? .expired : nil)
  }

  /// Returns one of the daemon's own users as a caller, after a service has identified them.
  public func caller(_ user: UserList.User, expiresAt: Timestamp) throws(APIError) -> Caller {
    try caller(user.name, Set(user.roles), of: UserIssuer.issuerName, expiresAt: expiresAt)
  }

  /// The holder of a valid token.
  func caller(_ name: String, _ roles: Set<String>, of issuer: String, expiresAt: Timestamp) throws(APIError) -> Caller
  {
    try refuseRemoved(name)
    let isOwn = [UserIssuer.issuerName, DevelopmentIssuer.issuerName].contains(issuer)
    if !isOwn, !namesAreAccounts {
      try checkName(
        name, roles, "token",
        remedy: "if both are the same person, set tokens: {namesAreAccounts: true} in the daemon's configuration")
    }
    if issuer != UserIssuer.issuerName { issuedRoles.record(roles, of: name, until: expiresAt) }
    let id = isOwn ? try? WorkloadIdentity.client(name).spiffeID(in: certificates.trustDomain) : nil
    return Caller(user: name, expiresAt: expiresAt, roles: roles, spiffeID: id?.description)
  }

  /// Identifies the holder of a client certificate, as for every protocol: signatures, validity, trust domain and
  /// revocation are checked at each call, since connections may be open for long.
  ///
  /// - Throws: ``APIError`` `unauthenticated` that describes the problem with the certificate; `forbidden` for the name
  ///   of a local administrator without that role.
  public func authenticate(certificate: PeerCertificate) throws(APIError) -> Caller {
    try authenticate(certificate: certificate.der)
  }

  func authenticate(certificate der: [UInt8]) throws(APIError) -> Caller {
    let holder: CertificateHolder
    do { holder = try certificates.holder(der: der) } catch {
      throw APIError(error.isRefusal ? .unauthenticated : .unavailable, error.description)
    }
    if let workload = holder.workload {
      return try workloadCaller(workload, id: holder.name, expiresAt: holder.expiresAt)
    }
    try refuseRemoved(holder.name)
    // As for tokens, roles of the daemon's own users are looked up now.
    let roles = holder.roles ?? users.roles(named: holder.name)
    try checkName(
      holder.name, roles, "certificate",
      remedy: holder.roles == nil
        ? "grant it with aether user add or aether user role" : "grant it with `roles` of the CA in `authorities`")
    return Caller(
      user: holder.name, expiresAt: Timestamp(holder.expiresAt), roles: roles, spiffeID: holder.id?.description)
  }

  /// Anyone who can choose their name elsewhere could otherwise take over the resources of a local administrator.
  public func checkName(
    _ name: String, _ roles: Set<String>, _ credential: String, remedy: String
  ) throws(APIError) {
    guard !roles.contains(Caller.administrator), accounts.isAdministrator(named: name) else { return }
    throw APIError(
      .forbidden,
      "\(name) is an account that administers this host's daemon, but the \(credential) lacks the role "
        + "\(Caller.administrator); \(remedy)")
  }
}

extension Access.Settings {
  /// The configured issuer.
  fileprivate func trusted() throws -> TokenVerifier.TrustedIssuer? {
    guard let issuer else { return nil }
    guard ![UserIssuer.issuerName, DevelopmentIssuer.issuerName].contains(issuer) else {
      throw APIError.invalid(
        "tokens.issuer", "is \"\(issuer)\", which is the name of the daemon's own issuer", accepted: "another issuer")
    }
    guard let keySet else { throw APIError.invalid("tokens.keySet", "is required with tokens.issuer") }
    let source: KeySetSource
    if keySet.hasPrefix("https://") || AbsoluteURL(keySet)?.isLoopbackHTTP == true {
      let client = try HTTPClient(options: HTTPClient.Options(totalTimeout: .seconds(10)))
      source = KeySetSource {
        let response = try await client.fetch(client.outbound(.init("GET", keySet)), bodyMax: KeySet.sizeMax)
        guard response.isSuccess else {
          throw IdentityError.keysUnavailable("\(keySet) responded with status \(response.status)")
        }
        return response.body
      }
    } else if keySet.hasPrefix("/") {
      source = .file(keySet)
    } else {
      throw APIError.invalid("tokens.keySet", "is \"\(keySet)\"", accepted: "an https:// URL or an absolute path")
    }
    var policy = ClaimsPolicy(issuer: issuer, audience: audience)
    if isZID { policy.leeway = ZIDProfile.leeway }
    return TokenVerifier.TrustedIssuer(policy: policy, keys: source)
  }
}

extension Timestamp {
  public init(_ time: UnixTime) {
    let (milliseconds, overflow) = time.seconds.multipliedReportingOverflow(by: 1000)
    self.init(milliseconds: overflow ? (time.seconds < 0 ? .min : .max) : milliseconds)
  }
}
