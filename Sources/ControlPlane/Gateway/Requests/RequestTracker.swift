import Async
import HTTP
import HTTPServer
import Identity
import JSON
import Model

/// Requests count for their owner, and end with the rights of their caller.
extension Gateway {
  private static var ended: APIError { APIError(.unauthenticated, "the token is no longer valid") }

  /// Counts a request towards its owner's quota, and watches it, until its response has been sent.
  @Sendable func share(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler
  ) async throws -> HTTPResponse {
    let caller = context[CallerKey.self]
    let tenure = context[TenureKey.self].flatMap { isVouchedFor(context) ? nil : $0 }
    guard caller != nil || tenure != nil else { return try await next(request, context) }
    let maker = tenure.flatMap(access.holder(ofTenure:))
    guard access.lasts(tenure) else {
      throw APIError(.unauthenticated, "this URL or token is no longer valid: its creator's permissions have ended")
    }
    let head = HTTPRequest(head: request.head)
    let admitted = caller.map { Admitted($0, access) }
    let ownTenure = caller.flatMap(self.tenure(of:))
    let isOfOtherIssuer = caller?.spiffeID == nil && caller?.isRelayed != true && !context.isWorkload
    let open = OpenRequest(.init(request, context, account: maker ?? caller?.account ?? "")) { [self] in
      guard access.lasts(tenure) else { return false }
      guard let caller else { return true }
      // The credential of another issuer cannot be revoked here, so any revocation for its user counts.
      if isOfOtherIssuer, !access.lasts(ownTenure) { return false }
      if caller.expiresAt > .now(), await isAdmitted(head, context, as: admitted) { return true }
      // An expired token cannot be verified again, so any revocation for its user counts.
      return caller.expiresAt <= .now() && access.lasts(ownTenure) && Admitted(caller, access) == admitted
    }
    // A quota that is too small must not prevent its own correction.
    let isCorrection = caller?.isAdministrator == true && request.method == .put && request.path == "/v1/quota"
    let limits = isCorrection ? Quotas().everyone : caller.map { self.limits(of: $0.user) } ?? .unlimited
    let share = try Share(shares, owner: caller?.user ?? "", limits: limits, request: open)
    let response = try await respond(to: request, context, with: next, within: share)
    if let maker, caller != nil { context.audit(as: maker) }
    return response
  }

  func respond(to request: HTTPRequest, _ context: HTTPContext, with next: HTTPHandler, within share: Share)
    async throws -> HTTPResponse
  {
    var response = try await Share.$current.withValue(share) {
      // These run in tasks that do more than answer the request; streams of other protocols end by themselves.
      if context.isWorkload || context[CallKey.self] != nil { return try await next(request, context) }
      do { return try await share.request.handling { try await next(request, context) } } catch {
        throw share.request.isEnded ? Self.ended : error
      }
    }
    switch response.body {
    case .stream where share.request.isEnded, .upgrade where share.request.isEnded: throw Self.ended
    case .stream(let length, let produce):
      response.body = .stream(length: length) { writer in
        try await Share.$current.withValue(share) {
          try await race([
            { try await produce(writer) },
            {
              try await share.request.untilEnded(atExpiry: length == nil)
              throw Self.ended
            },
          ])
          // What was cancelled must not look complete.
          if share.request.isEnded { throw Self.ended }
        }
      }
    case .upgrade(let makeHandler):
      response.body = .upgrade { connection in
        share.request.connection = connection
        return Share.$current.withValue(share) { makeHandler(connection) }
      }
    case .none, .bytes, .file: break
    }
    return response
  }

  /// In the body of a WebSocket: returns shortly before the gateway closes it, so that it can say why. That
  /// also happens when the token expires.
  public static func untilCallerIsRefused() async throws {
    guard let request = Share.current?.request else { return try await untilCancelled() }
    try await request.untilEnded(atExpiry: true)
  }

  /// What decided, besides the token, that a request was allowed.
  private struct Admitted: Sendable, Equatable {
    var roles: Set<String>
    var team: String?
    var rules: [JSON]

    init(_ caller: Caller, _ access: Access) {
      let user = access.users.user(named: caller.account)
      roles = caller.roles.union(user?.roles ?? [])
      team = user?.team
      rules = user?.access ?? []
    }
  }

  /// Identifies the caller as for a new request. With other rights the caller has to ask anew.
  private func isAdmitted(_ request: HTTPRequest, _ context: HTTPContext, as earlier: Admitted?) async -> Bool {
    do { return Admitted(try await caller(of: request, context), access) == earlier } catch {
      // An issuer that cannot be reached ends nothing.
      return error.code != .unauthenticated && error.code != .forbidden
    }
  }

  // MARK: Listing and ending

  var connectionRoutes: [Route] {
    [
      Route(.get, "/v1/connections") { [self] request, context in
        try request.requireAccept("application/json")
        let items = try connections(request, context).map(\.facts).sorted { $0.startedAt < $1.startedAt }.map(\.json)
        return try .json(text: JSON.object(["items": .array(items)]).bytes())
      },
      Route(.delete, "/v1/connections/{id}") { [self] request, context in
        let id = context.parameter("id")
        guard let found = try connections(request, context).first(where: { $0.facts.id == id }) else {
          throw APIError(.notFound, "connection \"\(id.prefix(80))\" is not open")
        }
        found.end()
        return HTTPResponse(status: .noContent)
      },
    ]
  }

  /// Administrators see all, others their own.
  private func connections(_ request: HTTPRequest, _ context: HTTPContext) throws -> [OpenRequest] {
    try request.checkQuery([])
    let caller = try context.caller()
    return shares.open.all.filter {
      $0 !== Share.current?.request && !$0.isEnded
        && (caller.isAdministrator || $0.facts.account.isExactly(caller.account))
    }
  }
}

extension OpenRequest.Facts {
  init(_ request: HTTPRequest, _ context: HTTPContext, account: String) {
    self.init(
      id: context[RequestIDKey.self] ?? RequestID.make(), account: account, owner: context[CallerKey.self]?.user ?? "",
      method: request.method.name, path: request.path, address: context.peer.address,
      expiresAt: context[CallerKey.self]?.expiresAt)
  }

  fileprivate var json: JSON {
    [
      "id": .string(id), "user": .string(account), "owner": .string(owner), "method": .string(method),
      "path": .string(String(path.prefix(200))), "address": .string(address.description),
      "startedAt": .string(startedAt.description),
    ]
  }
}
