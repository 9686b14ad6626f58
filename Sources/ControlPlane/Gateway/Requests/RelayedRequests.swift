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
  private let router: Router
  private let tracker: RequestTracker

  init(router: Router, tracker: RequestTracker) {
    self.router = router
    self.tracker = tracker
  }

  /// - Parameters:
  ///   - caller: from ``Gateway/caller(described:)``.
  ///   - isAdmitted: asked while the response lasts.
  public func respond(
    to request: HTTPRequest, from peer: HTTPPeer, as caller: Caller, isAdmitted: @escaping @Sendable () async -> Bool
  ) async throws -> HTTPResponse {
    let (handler, parameters) = router.match(request.head)
    var context = HTTPContext(peer: peer, parameters: parameters)
    context[CallerKey.self] = caller
    return try await tracker.trackRelayed(request, context, handler, by: caller, isCallerValid: isAdmitted)
  }
}

/// Converts a caller to the JSON that accompanies a relayed request, and back.
struct CallerCoding {
  let authorizer: Authorizer
  let access: Access
  let kinds: KindRegistry
  let userFolders: UserFolders
  /// The section `policy` of the configuration, as it was written.
  let declaredPolicy: JSON

  /// Describes the caller for another daemon, with everything that decides the caller's permissions here.
  func encode(_ caller: Caller) -> JSON {
    let identity: JSON = [
      "user": .string(caller.user), "account": .string(caller.account),
      "expiresAt": .integer(caller.expiresAt.milliseconds), "roles": .array(caller.roles.map(JSON.string)),
      "spiffeID": caller.spiffeID.map(JSON.string) ?? .null,
      "tenure": access.tenure(of: caller).map(JSON.string) ?? .null,
    ]
    guard !caller.isAdministrator else { return identity }
    let grant = authorizer.grant(of: caller)
    return identity.with([
      "policy": declaredPolicy.with(["approvals": .none]), "team": grant.team.map(JSON.string),
      "viewer": .bool(grant.isViewer), "rules": .array(grant.rules),
    ])
  }

  /// Returns the caller that a trusted daemon has described.
  func decode(_ json: JSON) throws(APIError) -> Caller {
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
    caller.user = json["user"].text
    caller.grant = grant
    return caller
  }
}
