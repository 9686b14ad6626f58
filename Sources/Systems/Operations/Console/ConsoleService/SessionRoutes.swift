import Bytes
import Crypto
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Store

/// Routes that begin, list and end sessions. Described in `schemas/console.yaml`.
struct SessionRoutes: Sendable {
  /// More than the largest token.
  private static let signInBytesMax = 32 << 10

  let service: ConsoleService
  let gateway: Gateway

  var all: [Route] {
    [
      Route(.post, "/v1/console/tickets", issueTicket),
      Route(.get, "/v1/console/sign-in", describeSignIn),
      Route(.post, "/v1/console/sign-in", signIn),
      Route(.post, "/v1/console/sign-in/provider", beginAtProvider),
      Route(.get, "/v1/console/sessions", list),
      Route(.delete, "/v1/console/sessions/{id}", end),
    ]
  }

  @Sendable private func issueTicket(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    guard context[CurrentSession.self] == nil else {
      throw APIError(.forbidden, "a session cannot make tickets; run `aether console`")
    }
    var reader = try FieldReader(try await request.document(), path: "")
    let wantsLoopback = try reader.optionalBool("loopback") ?? false
    try reader.refuseUnknown()
    let credential = try await gateway.credential(of: request, context)
    var origin = context.peer.isSecure ? BrowserRequest(request, context).origin : gateway.configuration.origin
    var notice: JSON?
    if wantsLoopback, context.peer.address.isLoopback {
      do { origin = try await service.openListener() ?? origin } catch { notice = .string(error.message) }
    }
    let (secret, now) = (SessionSecret.make(), Timestamp.now())
    let ticket = SessionTable.Ticket(
      user: try gateway.access.authenticate(credential).account, credential: credential,
      expiresAt: now + SessionTable.ticketLifetime)
    try await service.store.change { $0.add(ticket, key: SessionSecret.hash(secret), now: now) }
    let answer: JSON = [
      "url": .string("\(origin)\(Site.prefix)#ticket=\(secret)"), "expiresAt": .string(ticket.expiresAt.description),
    ]
    var response = HTTPResponse.json(answer.with(["notice": notice]), status: .created)
    response.headers.set("cache-control", "no-store")
    return response
  }

  @Sendable private func describeSignIn(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    return .json(([:] as JSON).with(["provider": service.provider.map { .string($0.settings.name) }]))
  }

  @Sendable private func beginAtProvider(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    let browser = BrowserRequest(request, context)
    try browser.requireOwnOrigin()
    let (url, attempt) = try await provider().begin(origin: browser.origin)
    return .json(["url": .string(url), "attempt": .string(attempt)])
  }

  @Sendable private func signIn(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    let browser = BrowserRequest(request, context)
    try browser.requireOwnOrigin()
    let content = HTTPRequestBody(content: try await request.body.collect(upTo: Self.signInBytesMax))
    let document = try await HTTPRequest(head: request.head, body: content).document()
    let (method, user, basis) = try await identify(document, origin: browser.origin)
    let caller = try service.caller(named: user, basis, gateway.access)
    context.audit(as: caller.account)

    // The browser is about to lose the cookie that it had. For the same user, its other tabs keep their streams.
    let now = Timestamp.now()
    try await service.store.refresh(for: browser)
    let earlier = service.store.table.withLock { $0.session(of: browser, now: now) }
    let id = earlier.flatMap { $0.user.isExactly(caller.account) ? $0.id : nil } ?? Hex.encode(SecureRandom.bytes(8))
    let (cookie, proof) = ("\(id).\(SessionSecret.make())", SessionSecret.make())
    let session = Session(
      id: id, secretHash: BrowserRequest.hash(cookie: cookie, proof: proof), user: caller.account, method: method,
      basis: basis, origin: browser.origin, remote: context.peer.address.host,
      browser: String(decoding: (request.headers["user-agent"] ?? "").utf8.prefix(200), as: UTF8.self),
      createdAt: now, usedAt: now, expiresAt: min(caller.expiresAt, now + service.settings.lifetime))
    try await service.store.change { table in
      table.end { $0.id == earlier?.id }
      table.add(session, now: now)
    }
    // A full disk must not keep out those who would free it.
    await service.store.save()
    var response = HTTPResponse.json(
      ["proof": .string(proof), "session": session.json.with(["current": true])], status: .created)
    response.headers.set("set-cookie", browser.cookie(cookie, for: session.expiresAt - now + .seconds(1)))
    return response
  }

  private func identify(
    _ document: JSON, origin: String
  ) async throws(APIError) -> (Session.Method, user: String, Session.Basis) {
    var reader = try FieldReader(document, path: "")
    let method: Session.Method
    let credential: Credential
    if let secret = try reader.optionalString("ticket") {
      try reader.refuseUnknown()
      let found: Credential?
      do { found = try await service.store.change { $0.redeem(SessionSecret.hash(secret), now: .now()) } } catch {
        throw error.apiError
      }
      guard let found else {
        throw APIError(.unauthenticated, "this address has been used, or is older than a minute", field: "ticket")
      }
      (method, credential) = (.ticket, found)
    } else if let token = try reader.optionalString("token") {
      try reader.refuseUnknown()
      (method, credential) = (.token, try await gateway.access.credential(token: token))
    } else if let code = try reader.optionalString("code") {
      let (state, attempt) = (try reader.string("state"), try reader.string("attempt"))
      try reader.refuseUnknown()
      let provider = try provider()
      let (name, roles) = try await provider.finish(code: code, state: state, attempt: attempt, origin: origin)
      let user = provider.settings.userClaim == "email" ? gateway.access.listedName(forAddress: name) : name
      let tenure = gateway.access.tenure(of: user)
      return (.provider, user, .provider(issuer: provider.settings.basis, roles: roles, tenure: tenure))
    } else {
      throw .invalid("body", "has no credential", accepted: "ticket, token, or code with state and attempt")
    }
    return (method, try gateway.access.authenticate(credential).account, .credential(credential))
  }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    let caller = try context.caller()
    let sessions = try await service.store.change { $0.live(now: .now()) }.values
      .filter { reaches($0, caller) && (try? service.caller(named: $0.user, $0.basis, gateway.access)) != nil }
      .sorted { ($0.createdAt, $0.id) > ($1.createdAt, $1.id) }
    let current = context[CurrentSession.self]
    return .json(["items": .array(sessions.map { $0.json.with(["current": .bool($0.id == current)]) })])
  }

  @Sendable private func end(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    let (caller, current, given) = (try context.caller(), context[CurrentSession.self], context.parameter("id"))
    let id = given == "current" ? current ?? given : given
    guard try await service.store.change({ $0.end { $0.id == id && reaches($0, caller) } }) > 0 else {
      throw APIError(.notFound, "there is no session \"\(id.prefix(80))\"")
    }
    guard await service.store.save() else {
      throw APIError(.unavailable, "the session has ended, but may return with a restart: the daemon cannot write")
    }
    var response = HTTPResponse.json(["id": .string(id)])
    if id == current { response.headers.set("set-cookie", BrowserRequest(request, context).cookie("", for: .zero)) }
    return response
  }

  private func reaches(_ session: Session, _ caller: Caller) -> Bool {
    caller.isAdministrator || session.user.isExactly(caller.account)
  }

  private func provider() throws(APIError) -> Provider {
    guard let provider = service.provider else {
      throw APIError(.notFound, "there is no provider: console.oidc in the daemon's configuration")
    }
    return provider
  }

  private func check(_ request: HTTPRequest) throws(APIError) {
    try request.checkQuery([])
    try request.requireAccept("application/json")
  }
}
