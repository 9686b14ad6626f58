import AgentService
import Bytes
import ClusterAPI
import Crypto
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Synchronization

/// A request for the inside of a sandbox: its runtime (envd to E2B), or a server at one of its ports.
///
/// It proves itself with the sandbox's tokens instead of a user's. The gateway gets a stand-in without its headers and
/// query, which it limits and audits; no other route or adapter sees the request itself.
struct E2BTraffic: HTTPContextKey, Sendable {
  typealias Value = E2BTraffic

  enum Verdict: Sendable {
    /// - Parameter isPublic: without a token.
    case admitted(Agent, isPublic: Bool = false)
    /// A URL for a file. Finding its sandbox takes work, and so waits for the rate limit.
    case signed
    case refused(HTTPStatus, String)
    /// Only the node of this sandbox has its tokens. With the request as it has come.
    case elsewhere(Resource, HTTPRequest)
  }

  fileprivate static let trafficHeader = "e2b-traffic-access-token"
  /// In which the leader tells a node whose tokens may have signed a URL.
  fileprivate static let tenuresHeader = "aether-tenures"
  /// Tells the code interpreter which token a request had: `sandbox` or `traffic`.
  fileprivate static let proofHeader = "aether-e2b-token"
  private static let envdPrefix = "/e2b/envd"

  /// With the path that the sandbox gets.
  private(set) var request: HTTPRequest
  private(set) var id = ""
  private(set) var port = E2BSandbox.envdPort
  private(set) var verdict = Verdict.signed
  /// It has come for the host of the API and the console, and not for that of a port.
  private(set) var sharesOrigin = true

  /// - Returns: `nil` for other requests.
  init?(_ request: HTTPRequest, from peer: HTTPPeer, _ fleet: AgentFleet) async {
    self.request = request
    let (settings, headers) = (fleet.settings.e2b, request.headers)
    let host = request.head.authority.prefix { $0 != ":" }.lowercased()
    let labels = host.dropLast(settings.domain.count + 1).split(separator: "-", maxSplits: 1)
    var portText = headers["e2b-sandbox-port"]
    if host.hasSuffix("." + settings.domain), labels.count == 2, labels[0].allSatisfy(\.isNumber) {
      (portText, id) = (String(labels[0]), String(labels[1]))
      sharesOrigin = false
    } else if request.path.hasPrefix(Self.envdPrefix + "/") {
      self.request.head.path = String(request.path.dropFirst(Self.envdPrefix.count))
      // Some SDKs leave the header out for files.
      id = headers["e2b-sandbox-id"] ?? String((headers["x-access-token"] ?? "").prefix { $0 != "-" })
    } else if request.path != "/files" || request.query("signature").isEmpty {
      // SDKs keep only the origin of E2B_SANDBOX_URL in the URLs of files.
      return nil
    }
    guard let port = portText.map({ UInt16($0) }) ?? port, port != 0, port != RuntimeLink.port else {
      verdict = .refused(.badRequest, "the port is not valid; accepted: 1 to 65535, but not \(RuntimeLink.port)")
      return
    }
    self.port = port
    if let sandbox = try? await fleet.everywhere.sandbox(id: id), !fleet.membership.hosts(sandbox) {
      verdict = .elsewhere(sandbox, request)
      return
    }
    if isForRuntime, self.request.path == "/files", headers["x-access-token"] == nil { return }
    verdict = await judge(fleet, isPeerTrusted: !sharesOrigin && (peer.address.isLoopback || !settings.isDomainLocal))
  }

  var isForRuntime: Bool { port == E2BSandbox.envdPort }
  /// It claims the sandbox's own token, and so is a call of the owner. Servers may have another use for that header.
  var isCall: Bool { isForRuntime || request.headers["x-access-token"]?.hasPrefix(id + "-envd-") == true }
  private var header: String { isCall ? "x-access-token" : Self.trafficHeader }
  private var tenure: String? { request.headers[header].flatMap(PortTicket.tenure) }

  /// - Parameter isPeerTrusted: public ports are for it. Ids are no secrets, so a daemon that nobody has given a domain
  ///   keeps them to its own machine.
  private func judge(_ fleet: AgentFleet, isPeerTrusted: Bool) async -> Verdict {
    guard let agent = fleet.index.withLock({ $0.byE2BID[id] }), let sandbox = await agent.sandbox else {
      return .refused(.badGateway, E2BSandbox.missing(id).message)
    }
    if let token = await agent.token(isCall ? .envd : .traffic, tenure: tenure),
      constantTimeEqual(token.utf8, (request.headers[header] ?? "").utf8)
    {
      return .admitted(agent)
    }
    if !isCall, isPeerTrusted, sandbox.fields.network?.allowPublicTraffic == true {
      return .admitted(agent, isPublic: true)
    }
    return .refused(isCall ? .unauthorized : .forbidden, "\(header) is missing or not the sandbox's")
  }

  /// Calls are limited for each sandbox by its node; a server's visitors are not limited, as with its other URLs.
  func dispatch(_ router: Router, from origin: HTTPContext) async throws -> HTTPResponse {
    var (context, path) = (HTTPContext(peer: origin.peer), "/e2b/traffic/")
    context[RelayMark.self] = origin[RelayMark.self]
    context[Self.self] = self
    switch verdict {
    case .admitted, .elsewhere:
      context[TenureKey.self] = tenure
      context[Admission.self] = .open
      path += "\(id)/\(port)" + (isForRuntime ? request.path.prefix(200) : "")
    case .signed, .refused: context[Admission.self] = .stranger
    }
    let head = HTTPRequestHead(method: request.method, path: path)
    return try await router.match(head).handler(HTTPRequest(head: head), context)
  }

  /// The agent whose token has signed the URL.
  ///
  /// - Parameter tenures: of those who may have a token for the sandboxes of an owner.
  fileprivate func signer(_ fleet: AgentFleet, tenures: (String) -> [String]) async -> Verdict {
    let (path, user) = (request.query("path").first ?? "", request.query("username").first ?? "")
    let expiry = request.query("signature_expiration").first
    // A + that was not encoded has been read as a space.
    let signature = (request.query("signature").first ?? "").replacing(" ", with: "+")
    let operation = request.method == .post ? "write" : "read"
    let candidates = fleet.index.withLock {
      id.isEmpty ? Array($0.byE2BID.values) : [$0.byE2BID[id]].compactMap(\.self)
    }
    var known: [ExactString: [String?]] = [:]
    for agent in candidates where !signature.isEmpty && [.get, .head, .post].contains(request.method) {
      let owner = ExactString(agent.key.owner)
      known[owner] = known[owner] ?? [nil] + tenures(owner.text)
      var isSigned = false
      for tenure in known[owner] ?? [] where !isSigned {
        guard let token = await agent.token(.envd, tenure: tenure) else { break }
        let claim = ([path, operation, user, token] + [expiry].compactMap(\.self)).joined(separator: ":")
        let expected = "v1_" + Base64.encode(Digest.sha256(claim.utf8)).prefix { $0 != "=" }
        isSigned = constantTimeEqual(expected.utf8, signature.utf8)
      }
      guard isSigned else { continue }
      guard expiry.map({ Int64($0) ?? 0 >= Timestamp.now().milliseconds / 1000 }) != false else {
        return .refused(.unauthorized, "signature is already expired")
      }
      return .admitted(agent)
    }
    return .refused(.unauthorized, "the signature is missing or not valid, or its sandbox has ended")
  }
}

extension E2BAPI {
  var trafficRoutes: [Route] { PortTicket.methods.map { Route($0, "/e2b/traffic/{path...}", pass).with(.streamsBody) } }

  @Sendable private func pass(_: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    guard let traffic = context[E2BTraffic.self] else { throw HTTPFailure(.notFound) }
    if case .elsewhere(let sandbox, let request) = traffic.verdict, let relay = gateway.relay {
      do {
        guard traffic.isCall || traffic.sharesOrigin else {
          return try await relay.pass(request, from: context.peer, to: sandbox)
        }
        return try await pass(request, isCall: traffic.isCall, to: sandbox, over: relay, context)
      } catch let error as APIError where error.code == .unavailable { return Self.failure(.badGateway, error.message) }
    }
    var (verdict, head) = (traffic.verdict, traffic.request.head)
    if case .signed = verdict {
      let told = gateway.isVouchedFor(context) ? head.headers[E2BTraffic.tenuresHeader] : nil
      verdict = await traffic.signer(fleet) {
        told?.split(separator: ",").map(String.init) ?? gateway.tenures(reaching: $0)
      }
      // Exactly what has been signed.
      head.query = ["path", "username"].compactMap { name in
        traffic.request.query(name).first.map { "\(name)=\(PercentCoding.encode($0))" }
      }.joined(separator: "&")
      head.headers.remove("authorization")
    }
    guard case .admitted(let agent, let isPublic) = verdict else {
      guard case .refused(let status, let message) = verdict else { throw HTTPFailure(.notFound) }
      return Self.failure(status, message)
    }
    guard let sandbox = await agent.sandbox else {
      return Self.failure(.badGateway, E2BSandbox.missing(traffic.id).message)
    }
    if traffic.isCall {
      context.audit(as: agent.key.owner)
      let quota = gateway.limits(of: agent.key.owner)[.requestsPerSecond]
      try await agent.pace(
        perSecond: quota == .max ? gateway.configuration.requestsPerSecond : Double(quota),
        burst: Double(gateway.configuration.burst))
      try await gateway.requireApproval(toAccess: agent.key, by: Caller(user: agent.key.owner, expiresAt: .now()))
    }
    // SDKs ask for its health when a pause has ended their streams, which must not undo that.
    let wakes = sandbox.resumesOnRequest && !(traffic.isForRuntime && head.path == "/health")
    do {
      let lease = try await agent.lease(for: .port, wakes: wakes, on: context.peer.loop)
      if traffic.isForRuntime { return try await toRuntime(HTTPRequest(head: head, body: traffic.request.body), lease) }
      await agent.awaitStartCommandBriefly(lease)
      return try await toServer(traffic, isPublic: isPublic, sandbox, lease)
    } catch {
      // SDKs tell the two cases by the words "was not found" and "port is not open".
      let now = await agent.sandbox
      let message =
        now?.isRunning == true
        ? "the sandbox runs, but its port is not open (\(traffic.port)): \(error.reason)"
        : E2BSandbox.missing(sandbox.id).message + (now == nil ? "" : " running: it is paused, and connect resumes it")
      return Self.failure(.badGateway, message)
    }
  }

  private func pass(
    _ request: HTTPRequest, isCall: Bool, to sandbox: Resource, over relay: any Relay, _ context: HTTPContext
  ) async throws -> HTTPResponse {
    var (request, owner) = (request, sandbox.metadata.owner)
    Self.removeCredentials(from: &request.head.headers)
    if request.headers["x-access-token"] == nil {
      request.head.headers.set(E2BTraffic.tenuresHeader, gateway.tenures(reaching: owner).joined(separator: ","))
    }
    if isCall, gateway.hasApprovals(owner) {
      // The node has no approvers, and strangers must not make them vote.
      let headers: HTTPHeaders = [
        "e2b-sandbox-id": sandbox.metadata.name, "x-access-token": request.headers["x-access-token"] ?? "",
      ]
      let probe = HTTPRequest(head: HTTPRequestHead(method: .get, path: "/e2b/envd/health", headers: headers))
      guard try await relay.pass(probe, from: context.peer, to: sandbox).status != .unauthorized else {
        return Self.failure(.unauthorized, "x-access-token is missing or not the sandbox's")
      }
      try await gateway.requireApproval(toAccess: sandbox.key, by: Caller(user: owner, expiresAt: .now()))
    }
    var response = try await relay.pass(request, from: context.peer, to: sandbox)
    if isCall, response.status != .unauthorized { context.audit(as: owner) }
    response.makeInert()
    return response
  }

  private static func removeCredentials(from headers: inout HTTPHeaders) {
    for name in ["x-api-key", "cookie", "aether-proof", E2BTraffic.tenuresHeader] { headers.remove(name) }
    // It names a user of the sandbox; any other is a credential for the daemon.
    if headers["authorization"]?.hasPrefix("Basic ") == false { headers.remove("authorization") }
  }

  private func toRuntime(_ request: HTTPRequest, _ lease: Lease) async throws -> HTTPResponse {
    var head = HTTPRequestHead(
      method: request.method, path: "/envd" + request.path, query: request.head.query, authority: "localhost",
      headers: request.headers.endToEnd)
    head.headers.remove("x-access-token")
    Self.removeCredentials(from: &head.headers)
    return Self.inert(try await lease.forward(request, as: head, on: lease.run { try await lease.link.connect() }))
  }

  /// The answer has the origin of the API and the console, so it may be neither a page nor speak for that host.
  private static func inert(_ answer: HTTPResponse) -> HTTPResponse {
    var response = answer
    var kept = ["content-", "connect-", "x-metadata-", "accept-", "last-modified"]
    if response.status == .switchingProtocols { kept += ["upgrade", "connection", "sec-websocket-"] }
    response.headers = HTTPHeaders(
      response.headers.filter { field in kept.contains(where: field.name.hasPrefix) }.map { ($0.name, $0.value) })
    response.headers.set("content-security-policy", "sandbox; default-src 'none'")
    response.headers.set("x-content-type-options", "nosniff")
    return response
  }

  /// By its own host, a port has an origin of its own, so its cookies and credentials are its own, too.
  private func toServer(_ traffic: E2BTraffic, isPublic: Bool, _ sandbox: E2BSandbox, _ lease: Lease) async throws
    -> HTTPResponse
  {
    let request = traffic.request
    let mask = sandbox.fields.network?.maskRequestHost?.replacing("${PORT}", with: "\(traffic.port)")
    var head = HTTPRequestHead(
      method: request.method, path: request.path, query: request.head.query, authority: mask ?? request.head.authority,
      headers: request.headers.endToEnd)
    for name in [E2BTraffic.trafficHeader, E2BTraffic.proofHeader] { head.headers.remove(name) }
    if traffic.isCall { head.headers.remove("x-access-token") }
    if traffic.sharesOrigin { Self.removeCredentials(from: &head.headers) }
    if !isPublic { head.headers.set(E2BTraffic.proofHeader, traffic.isCall ? "sandbox" : "traffic") }
    head.headers.set("x-forwarded-host", request.head.authority)
    head.headers.set("x-forwarded-proto", "https")
    // Servers written for E2B have only ever seen such names.
    var response = try await lease.forward(request, as: head, toPort: traffic.port, capitalizes: true)
    guard traffic.sharesOrigin else { return response }
    response.makeInert()
    return Self.inert(response)
  }
}
