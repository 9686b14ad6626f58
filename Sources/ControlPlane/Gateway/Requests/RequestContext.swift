import HTTP
import HTTPServer
import Logging
import Model
import Net
import Telemetry

/// The caller, which middleware adds to the context for handlers.
enum CallerKey: HTTPContextKey { typealias Value = Caller }
/// What a service's ``Service/adapter`` says about who calls.
public enum Admission: HTTPContextKey, Sendable {
  public typealias Value = Admission
  /// The route needs no caller.
  case open
  /// A workload of this owner, which is limited and audited like the owner.
  case workload(owner: String)
  /// The route needs no caller, and its rate is limited by address, as for all requests without a token.
  case stranger
  /// A person whom the service identifies: asked for the request, and again while its response lasts.
  case session(@Sendable () throws(APIError) -> Caller)
}

enum RequestIDKey: HTTPContextKey { typealias Value = String }

extension HTTPContext {
  /// - Throws: `unauthenticated` on a path that needs no authentication.
  public func caller() throws(APIError) -> Caller {
    guard let caller = self[CallerKey.self] else { throw .noCredentials }
    return caller
  }

  /// Names the user in the audit entry of a request that has no caller, such as one that signs in.
  public func audit(as user: String) { self[UserBoxKey.self]?.name = user }

  /// Whether the caller is identified by a client certificate: a token on the same connection takes precedence.
  func usesCertificate(_ request: HTTPRequest) -> Bool {
    peer.certificate != nil && request.headers["authorization"] == nil && self[Admission.self] == nil
  }

  /// The process at the other end of the Unix socket, if it identifies the caller.
  func localAccount(_ request: HTTPRequest) -> PeerCredentials? {
    !peer.isSecure && request.headers["authorization"] == nil ? peer.credentials : nil
  }

  fileprivate func hasCredentials(_ request: HTTPRequest) -> Bool {
    if case .stranger = self[Admission.self] { return false }
    return request.headers["authorization"] != nil || peer.certificate != nil || self[Admission.self] != nil
  }

  var isWorkload: Bool { if case .workload = self[Admission.self] { true } else { false } }
}

extension APIError {
  fileprivate static var noCredentials: APIError {
    APIError(
      .unauthenticated, "a bearer token or a client certificate is needed", field: "Authorization",
      accepted: "Bearer TOKEN")
  }
}

/// Request ids: unique, not guessable, short enough to read aloud.
enum RequestID {
  static func make() -> String {
    var generator = SystemRandomNumberGenerator()
    let digits = String(generator.next(), radix: 36)
    return String(repeating: "0", count: max(0, 13 - digits.count)) + digits
  }
}

/// Metrics of requests.
struct RequestMetrics: Sendable {
  let requests: MetricFamily<Counter>
  let seconds: MetricFamily<Histogram>
  let rateLimited: Counter

  init(_ registry: MetricsRegistry) {
    requests = registry.counters(
      "aether_http_requests_total", help: "Requests by method and status", labels: ["method", "status"])
    seconds = registry.histograms(
      "aether_http_request_seconds", help: "Time to the end of the handler", labels: ["method"])
    rateLimited = registry.counter("aether_http_rate_limited_total", help: "Requests refused by the rate limit")
  }
}

extension Gateway {
  /// Paths that need no token. For `/metrics` it depends on the caller's address.
  private static let openPaths: Set<String> = [
    "/healthz", "/readyz", "/metrics", "/v1/openapi.yaml", "/.well-known/jwks.json", "/v1/dev/token",
  ]

  /// The outermost middleware: assigns the request id, converts errors to responses, and records metrics and the audit
  /// entry.
  @Sendable func observe(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler
  ) async throws -> HTTPResponse {
    let started = MonotonicInstant.now
    let requestID = RequestID.make()
    let user = UserBox()
    var context = context
    context[RequestIDKey.self] = requestID
    context[UserBoxKey.self] = user
    var response: HTTPResponse
    let hasCredentials = context.hasCredentials(request)
    var isNoted = true
    do {
      // Only few requests make sense without credentials, so their rate is limited by address.
      if !hasCredentials { isNoted = admitsStranger(context) }
      if !isNoted, !Gateway.openPaths.contains(request.path) {
        throw APIError(.rateLimited, "too many requests without a token from this address", retryAfterSeconds: 1)
      }
      response = try await next(request, context)
      response.headers.set("x-request-id", requestID)
    } catch {
      response = Failures.response(for: error, requestID: requestID)
      if let error = error as? APIError, error.code == .forbidden { user.refusal = error.message }
      if response.status.code >= 500, !(error is CancellationError) {
        logger.error(
          "request failed",
          ["request": "\(requestID)", "path": "\(request.path)", "error": "\(error)"])
      }
    }
    let elapsed = MonotonicInstant.now - started
    let microseconds = elapsed.components.seconds * 1_000_000 + elapsed.components.attoseconds / 1_000_000_000_000
    requestMetrics.requests[request.method.name, String(response.status.code)].increment()
    requestMetrics.seconds[request.method.name].observe(elapsed)
    if hasCredentials, user.name == nil { isNoted = admitsStranger(context) }
    guard isNoted else {
      audit.leaveOutStranger()
      return response
    }
    audit.record(
      AuditLog.Entry(
        time: .now(), requestID: requestID, user: user.name, owner: user.owner, remoteAddress: context.peer.name,
        refusal: user.refusal,
        method: request.method.name, path: request.path, status: response.status.code,
        durationMicroseconds: microseconds))
    return response
  }

  /// Whether an address may send another request without a valid token. Unix sockets are exempt, since the kernel
  /// identifies the account.
  private func admitsStranger(_ context: HTTPContext) -> Bool {
    guard let source = context.peer.address.source else { return true }
    let now = MonotonicInstant.now.nanoseconds
    return strangers.withLock { $0.take(source, now: now) } == .allowed
  }

  /// Identifies the caller, by bearer token, client certificate or the account at the other end of the Unix socket, and
  /// applies the rate limit.
  @Sendable func authenticate(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler
  ) async throws -> HTTPResponse {
    var context = context
    switch context[Admission.self] {
    case .open, .stranger: return try await next(request, context)
    case .workload, .session, nil: break
    }
    let isOpen = Gateway.openPaths.contains(request.path)
    let usesCertificate = context.usesCertificate(request)
    let isAnonymous =
      context.peer.address.isLoopback && request.headers["authorization"] == nil && !usesCertificate
    if !isOpen || (request.path == "/metrics" && !isAnonymous) {
      var caller = try await caller(of: request, context)
      context[UserBoxKey.self]?.name = usesCertificate ? caller.spiffeID ?? caller.account : caller.account
      if !caller.isAdministrator || context[CallKey.self] == nil { try limitRate(of: caller.account) }
      if !context.isWorkload, let team = access.users.user(named: caller.account)?.team {
        caller.user = team
      }
      if caller.isAdministrator, let owner = context[CallKey.self]?.ownerForAdministrators { caller.user = owner }
      try chooseOwner(of: &caller, request)
      context[UserBoxKey.self]?.owner =
        caller.seesAllOwners ? "*" : caller.user.isExactly(caller.account) ? nil : caller.user
      context[CallerKey.self] = caller
    } else if !isOpen || request.path == "/v1/dev/token" {
      try limitRate(of: context.peer.address.host)
    }
    return try await next(request, context)
  }

  /// A token or certificate is used on a Unix socket as well: the caller then has its rights, not those of the account.
  func caller(of request: HTTPRequest, _ context: HTTPContext) async throws(APIError) -> Caller {
    if case .workload(let owner) = context[Admission.self] {
      return Caller(user: owner, expiresAt: .now() + .seconds(3600))
    }
    if case .session(let identify) = context[Admission.self] { return try identify() }
    if let peer = context.localAccount(request) { return try access.authenticate(local: peer) }
    if context.usesCertificate(request), let certificate = context.peer.certificate {
      try requireOwnOrigin(request)
      return try access.authenticate(certificate: certificate)
    }
    return try await access.authenticate(token: try bearerToken(request))
  }

  /// A browser presents its certificate whatever page makes it send a request, and opens WebSockets for every page: those
  /// of other origins need a token, which only their user can give them (RFC 6454, RFC 6455 section 10.2).
  private func requireOwnOrigin(_ request: HTTPRequest) throws(APIError) {
    guard let origin = request.headers["origin"],
      origin.lowercased() != "https://\(request.head.authority.lowercased())"
    else { return }
    throw APIError(.forbidden, "a web page of another origin needs a token", field: "Origin")
  }

  /// Callers may act for another owner whose resources they have access to, and administrators may list the resources
  /// of all: `Aether-Owner: ada`, `Aether-Owner: *`.
  private func chooseOwner(of caller: inout Caller, _ request: HTTPRequest) throws(APIError) {
    let header = "Aether-Owner"
    guard let text = request.headers["aether-owner"] else { return }
    if text == "*" {
      guard caller.isAdministrator else {
        throw APIError(.forbidden, "\(header): * requires the role \(Caller.administrator)", field: header)
      }
      guard request.method == .get,
        kinds.kinds.contains(where: { ["/v1/\($0.plural)", "/v1/resources/\($0.plural)"].contains(request.path) })
      else {
        throw .invalid(header, "is *, which is possible only for lists of resources", accepted: "one owner")
      }
      caller.seesAllOwners = true
      return
    }
    guard let owner = PercentCoding.decode(text), (1...255).contains(owner.utf8.count),
      owner.unicodeScalars.allSatisfy({ $0.value > 31 && $0.value != 127 })
    else {
      throw .invalid(header, "is \"\(text.prefix(80))\"", accepted: "the name of an owner, percent-encoded, or *")
    }
    caller = try self.caller(caller, actingFor: owner)
  }

  func bearerToken(_ request: HTTPRequest) throws(APIError) -> String {
    guard let header = request.headers["authorization"] else { throw .noCredentials }
    let parts = header.split(separator: " ", maxSplits: 1)
    guard parts.count == 2, parts[0].lowercased() == "bearer", !parts[1].isEmpty else {
      throw APIError(
        .unauthenticated, "Authorization is not a bearer token", field: "Authorization", accepted: "Bearer TOKEN")
    }
    return String(parts[1])
  }

  private func limitRate(of user: String) throws(APIError) {
    let now = MonotonicInstant.now.nanoseconds
    let quota = limits(of: user)[.requestsPerSecond]
    let ownRate = quota == .max ? nil : Double(quota)
    let decision = limiter.withLock { $0.take(user, now: now, ownRate: ownRate) }
    guard case .refused(let seconds) = decision else { return }
    requestMetrics.rateLimited.increment()
    throw APIError(
      .rateLimited,
      "more than \(Int(ownRate ?? configuration.requestsPerSecond)) requests per second (in the daemon's configuration: "
        + "rate.requestsPerSecond, or for this user only quotas.users.\(user).requestsPerSecond)",
      retryAfterSeconds: seconds)
  }
}

/// Passes the user's name from the inner middleware to the audit entry of the outer one.
final class UserBox: @unchecked Sendable {
  // Sendable: only the task of the request writes and reads it, sequentially.
  /// The account, or the SPIFFE ID of the client certificate.
  var name: String?
  /// The owner of the requested resources; `nil`: the user.
  var owner: String?
  /// Why the request was forbidden.
  var refusal: String?
}

extension HTTPPeer {
  /// The address, or the process at the other end of a Unix socket.
  fileprivate var name: String {
    credentials.map { "unix:uid=\($0.user),pid=\($0.process)" } ?? address.description
  }
}

enum UserBoxKey: HTTPContextKey { typealias Value = UserBox }
