import HTTP
import HTTPServer
import Identity
import JSON
import Linux
import Model
import Net
import System

/// Routes of the issuer that gives tokens to anybody on this machine, for development.
struct DevelopmentIssuerRoutes: Sendable {
  /// The issuer, or `nil` if it is disabled.
  let development: DevelopmentIssuer?

  var all: [Route] {
    [Route(.get, "/.well-known/jwks.json", keySet), Route(.post, "/v1/dev/token", issueToken)]
  }

  @Sendable private func keySet(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    guard let development else { throw APIError(.notFound, "the development issuer is disabled") }
    return .json(try development.keySet.json())
  }

  /// Issues a token to a client on loopback. Any user of the machine can connect there, which is why the issuer is
  /// disabled by default.
  @Sendable private func issueToken(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    guard let development else { throw APIError(.notFound, "the development issuer is disabled") }
    guard context.peer.address.isLoopback else {
      throw APIError(.forbidden, "development tokens are issued only on loopback")
    }
    guard try await !context.isCarriedForWorkload() else {
      throw APIError(.forbidden, "development tokens are not issued to workloads")
    }
    var reader = try FieldReader(try await request.document(), path: "")
    let user = try reader.string("user")
    let roles = try reader.stringArray("roles")
    let lifetime = try reader.optionalInteger("lifetimeSeconds") ?? 3600
    try reader.refuseUnknown()
    guard ResourceName.isValid(user), !user.contains("/") else {
      throw APIError.invalid(
        "user", "is \"\(user.prefix(80))\"", accepted: "1 to 63 of a-z, A-Z, 0-9 and -, not starting or ending with -")
    }
    for (index, role) in roles.enumerated() where role != Caller.administrator {
      throw APIError.invalid("roles[\(index)]", "is \"\(role.prefix(80))\"", accepted: Caller.administrator)
    }
    guard (1...86_400).contains(lifetime) else {
      throw APIError.invalid("lifetimeSeconds", "is \(lifetime)", accepted: "1 to 86400")
    }
    let token: String
    do { token = try development.issue(user: user, roles: roles, lifetime: .seconds(lifetime)) } catch {
      if case .invalidArgument(let field, let reason) = error { throw APIError.invalid(field, reason) }
      throw APIError(.internal, "the token could not be created")
    }
    let expiresAt = Timestamp.now() + .seconds(lifetime)
    var response = HTTPResponse.json(["token": .string(token), "expiresAt": .string(expiresAt.description)])
    response.headers.set("cache-control", "no-store")
    return response
  }
}

extension HTTPContext {
  /// Returns whether the request comes from a workload, directly or through a connection that the daemon has made for
  /// it. The daemon and its confined children connect from loopback for agents, apps, wires and webhooks. What they
  /// carry may be encrypted from end to end, so only the owner of the client's socket tells it from a local account's
  /// request.
  fileprivate func isCarriedForWorkload() async throws -> Bool {
    if isWorkload { return true }
    if peer.address.isUnix { return false }
    return try await Thread.attempt(name: "dev-token") { [port = peer.address.port] in
      try SocketTable.isOwnClient(port: port)
    }
  }
}
