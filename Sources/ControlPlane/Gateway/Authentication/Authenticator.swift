import HTTP
import HTTPServer
import Model
import Net

/// The middleware that identifies the caller of a request, applies the caller's rate limit, and chooses the owner for
/// whom the caller acts.
///
/// A caller is identified by a bearer token, a client certificate, or the account at the other end of the Unix socket.
final class Authenticator: Sendable {
  /// The paths that need no credentials. For `/metrics` that depends on the caller's address.
  static let openPaths: Set<String> = [
    "/healthz", "/readyz", "/metrics", "/v1/openapi.yaml", "/.well-known/jwks.json", "/v1/dev/token",
    WorkloadKeysRoute.path,
  ]
  /// How long a request of a workload counts as authenticated.
  private static let workloadLifetime = Duration.seconds(3600)
  private static let ownerHeader = "Aether-Owner"
  private static let ownerBytesMax = 255
  /// The lists that can show all owners, besides those of resources.
  private static let listPaths: Set<String> = [
    "/v1/workloads", "/v1/stats", "/v1/watch", "/v1/images", "/v1/trash", "/v1/spending",
  ]

  private let access: Access
  private let authorizer: Authorizer
  private let kinds: KindRegistry
  private let rateLimit: UserRateLimit

  init(access: Access, authorizer: Authorizer, kinds: KindRegistry, rateLimit: UserRateLimit) {
    self.access = access
    self.authorizer = authorizer
    self.kinds = kinds
    self.rateLimit = rateLimit
  }

  /// Adds the caller to the context, unless the request needs none.
  @Sendable func authenticate(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler
  ) async throws -> HTTPResponse {
    switch context[Admission.self] {
    case .open, .stranger: return try await next(request, context)
    case .workload, .session, nil: break
    }
    let usesCertificate = context.usesCertificate(request)
    guard needsCaller(request, context, usesCertificate: usesCertificate) else {
      if request.path == "/v1/dev/token" { try rateLimit.countRequest(of: context.peer.address.host) }
      return try await next(request, context)
    }

    var caller = try await caller(of: request, context)
    let auditedUser = context[UserBoxKey.self]
    auditedUser?.name = usesCertificate ? (caller.spiffeID ?? caller.account) : caller.account
    let call = context[CallKey.self]
    let isExemptFromRateLimit = caller.isAdministrator && call != nil
    if !isExemptFromRateLimit { try rateLimit.countRequest(of: caller.account) }

    if !context.isWorkload, let team = access.users.user(named: caller.account)?.team { caller.user = team }
    if caller.isAdministrator, let owner = call?.ownerForAdministrators { caller.user = owner }
    if let owner = caller.workloadOwner { caller.user = owner }
    try applyOwnerHeader(of: request, to: &caller)
    try authorizer.requireRule(forWorkload: caller)
    if caller.seesAllOwners {
      auditedUser?.owner = "*"
    } else {
      auditedUser?.owner = caller.user.isExactly(caller.account) ? nil : caller.user
    }
    var context = context
    context[CallerKey.self] = caller
    return try await next(request, context)
  }

  /// Identifies the caller of a request.
  ///
  /// A token or certificate counts on a Unix socket too. The caller then has its permissions, not those of the account.
  func caller(of request: HTTPRequest, _ context: HTTPContext) async throws(APIError) -> Caller {
    if case .workload(let owner) = context[Admission.self] {
      return Caller(user: owner, expiresAt: .now() + Self.workloadLifetime)
    }
    if case .session(let identify) = context[Admission.self] {
      let caller = try identify()
      try access.refuseRemoved(caller.account)
      return caller
    }
    if let peer = context.localAccount(request) { return try access.authenticate(local: peer) }
    if context.usesCertificate(request), let certificate = context.peer.certificate {
      try requireOwnOrigin(request)
      return try access.authenticate(certificate: certificate)
    }
    return try await access.authenticate(token: try bearerToken(request))
  }

  /// Returns the caller if the connection identifies them, by a client certificate or the account at a Unix socket.
  func caller(ofConnection request: HTTPRequest, _ context: HTTPContext) async throws(APIError) -> Caller? {
    guard context.localAccount(request) != nil || context.usesCertificate(request) else { return nil }
    return try await caller(of: request, context)
  }

  /// Returns what the caller of an authenticated request has presented, and refuses callers whom a service has admitted.
  func credential(of request: HTTPRequest, _ context: HTTPContext) async throws(APIError) -> Credential {
    _ = try context.caller()
    guard context[Admission.self] == nil else {
      throw APIError(.forbidden, "this needs a token, a client certificate or the daemon's Unix socket")
    }
    if let peer = context.localAccount(request) { return .account(uid: peer.user) }
    if context.usesCertificate(request), let certificate = context.peer.certificate {
      return .certificate(der: certificate.der)
    }
    return try await access.credential(token: try bearerToken(request))
  }

  private func needsCaller(_ request: HTTPRequest, _ context: HTTPContext, usesCertificate: Bool) -> Bool {
    guard Self.openPaths.contains(request.path) else { return true }
    guard request.path == "/metrics" else { return false }
    let isAnonymousOnLoopback =
      context.peer.address.isLoopback && request.headers["authorization"] == nil && !usesCertificate
    return !isAnonymousOnLoopback
  }

  /// Refuses a request that a web page of another origin has caused.
  ///
  /// A browser presents its certificate whichever page sends a request, and opens WebSockets for every page. Pages of
  /// other origins therefore need a token, which only their user can give them (RFC 6454, RFC 6455 section 10.2).
  private func requireOwnOrigin(_ request: HTTPRequest) throws(APIError) {
    guard let origin = request.headers["origin"],
      origin.lowercased() != "https://\(request.head.authority.lowercased())"
    else { return }
    throw APIError(.forbidden, "a web page of another origin needs a token", field: "Origin")
  }

  /// Lets a caller act for another owner (`Aether-Owner: ada`), and an administrator list the resources of all owners
  /// (`Aether-Owner: *`).
  private func applyOwnerHeader(of request: HTTPRequest, to caller: inout Caller) throws(APIError) {
    let header = Self.ownerHeader
    guard let text = request.headers["aether-owner"] else { return }
    if text == "*" {
      guard caller.isAdministrator else {
        throw APIError(.forbidden, "\(header): * requires the role \(Caller.administrator)", field: header)
      }
      guard isList(request) else {
        throw .invalid(header, "is *, which is possible only for lists of resources", accepted: "one owner")
      }
      caller.seesAllOwners = true
      return
    }
    guard let owner = PercentCoding.decode(text), Self.isValidOwner(owner) else {
      throw .invalid(header, "is \"\(text.prefix(80))\"", accepted: "the name of an owner, percent-encoded, or *")
    }
    caller = try authorizer.caller(caller, actingFor: owner)
  }

  private func isList(_ request: HTTPRequest) -> Bool {
    guard request.method == .get else { return false }
    return Self.listPaths.contains(request.path)
      || kinds.kinds.contains { ["/v1/\($0.plural)", "/v1/resources/\($0.plural)"].contains(request.path) }
  }

  private static func isValidOwner(_ name: String) -> Bool {
    let hasControlCharacter = name.unicodeScalars.contains { $0.value < 0x20 || $0.value == 0x7F }
    return (1...ownerBytesMax).contains(name.utf8.count) && !hasControlCharacter
  }

  private func bearerToken(_ request: HTTPRequest) throws(APIError) -> String {
    guard let header = request.headers["authorization"] else { throw .noCredentials }
    let parts = header.split(separator: " ", maxSplits: 1)
    guard parts.count == 2, parts[0].lowercased() == "bearer", !parts[1].isEmpty else {
      throw APIError(
        .unauthenticated, "Authorization is not a bearer token", field: "Authorization", accepted: "Bearer TOKEN")
    }
    return String(parts[1])
  }
}
