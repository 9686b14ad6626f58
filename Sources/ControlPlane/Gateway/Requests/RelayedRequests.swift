import HTTP
import HTTPServer
import JSON
import Model

/// What decides about the rights of a caller whom the gateway of another daemon has admitted, in place of this daemon's
/// configuration and users.
struct Grant: Sendable, Equatable {
  var policy = NodePolicy()
  var team: String?
  var isViewer = false
  var tenure: String?
  /// Those that are stored with the user.
  var rules: [JSON] = []
}

/// Answers requests that the gateway of another daemon has authenticated, limited, approved and audited.
public struct RelayedRouter: Sendable {
  fileprivate let gateway: Gateway
  fileprivate let router: Router

  /// - Parameters:
  ///   - caller: from ``Gateway/caller(described:)``.
  ///   - isAdmitted: asked while the response lasts.
  public func respond(
    to request: HTTPRequest, from peer: HTTPPeer, as caller: Caller, isAdmitted: @escaping @Sendable () async -> Bool
  ) async throws -> HTTPResponse {
    let (handler, parameters) = router.match(request.head)
    var context = HTTPContext(peer: peer, parameters: parameters)
    context[CallerKey.self] = caller
    // The other gateway ends it first. Asking covers the loss of that gateway.
    let open = OpenRequest(.init(request, context, account: caller.account), interval: 15, check: isAdmitted)
    let share = try Share(gateway.shares, owner: caller.user, limits: .unlimited, request: open)
    return try await gateway.respond(to: request, context, with: handler, within: share)
  }
}

extension Gateway {
  public func relayedRouter() -> RelayedRouter {
    RelayedRouter(gateway: self, router: Router(serviceRoutes + systemRoutes))
  }

  /// The caller for another daemon, with all that decides about the caller's rights here.
  public func describe(_ caller: Caller) -> JSON {
    let identity: JSON = [
      "user": .string(caller.user), "account": .string(caller.account),
      "expiresAt": .integer(caller.expiresAt.milliseconds), "roles": .array(caller.roles.map(JSON.string)),
      "spiffeID": caller.spiffeID.map(JSON.string) ?? .null, "tenure": tenure(of: caller).map(JSON.string) ?? .null,
    ]
    guard !caller.isAdministrator else { return identity }
    let grant = grant(of: caller)
    return identity.with([
      "policy": configuration.declaredPolicy.with(["approvals": .none]), "team": grant.team.map(JSON.string),
      "viewer": .bool(grant.isViewer), "rules": .array(grant.rules),
    ])
  }

  /// - Parameter json: from ``describe(_:)`` of a gateway that this daemon trusts.
  public func caller(described json: JSON) throws(APIError) -> Caller {
    var grant = Grant(team: json["team"]?.stringValue, isViewer: json["viewer"] == true, rules: json["rules"].items)
    grant.tenure = json["tenure"]?.stringValue
    if let policy = json["policy"] {
      grant.policy = try NodePolicy(policy, path: "policy")
      try grant.policy.access.resolveKinds(kinds)
      grant.policy.resolvePaths(userFolders.protectedTarget)
    }
    var caller = Caller(
      user: json["account"].text, expiresAt: Timestamp(milliseconds: json["expiresAt"].whole),
      roles: Set(json["roles"].words), spiffeID: json["spiffeID"]?.stringValue)
    (caller.user, caller.grant) = (json["user"].text, grant)
    return caller
  }

  /// In a handler: tells whether its caller would still be admitted. The request counts for its owner while this is kept.
  public static var admission: @Sendable () async -> Bool {
    { [share = Share.current] in await share?.request.isAdmitted() ?? true }
  }

  /// Who calls, if only this connection can tell: by a client certificate, or the account at a Unix socket.
  public func caller(ofConnection request: HTTPRequest, _ context: HTTPContext) async throws(APIError) -> Caller? {
    guard context.localAccount(request) != nil || context.usesCertificate(request) else { return nil }
    return try await caller(of: request, context)
  }
}
