import HTTP
import HTTPServer
import Identity
import JSON
import Linux
import Model
import Net
import System
import Telemetry
import YAML

/// Routes about the daemon itself: health, metrics, version, API description, and development tokens.
extension Gateway {
  var serviceRoutes: [Route] {
    [
      Route(
        .get, "/healthz",
        .immediate { request, _ in
          try request.checkQuery([])
          return .text("ok\n")
        }),
      Route(.get, "/readyz", ready),
      Route(.get, "/metrics", figures),
      Route(.get, "/v1/openapi.yaml", description),
      Route(.get, "/v1/version", version),
      Route(.get, "/.well-known/jwks.json", keySet),
      Route(.post, "/v1/dev/token", developmentToken),
    ] + quotaRoutes
  }

  @Sendable private func description(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let text = try contract.withLock { contract in
      if let contract { return contract }
      let parts = [PackageResources.openapi_yaml] + services.map { type(of: $0).contract }.filter { !$0.isEmpty }
      let made = Array(YAML.text(try Contract.assemble(parts, kinds: kinds.kinds)).utf8)
      contract = made
      return made
    }
    return HTTPResponse(contentType: "application/yaml", text)
  }

  @Sendable private func ready(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["ignoreDisk"])
    let ignoresDisk = try request.queryFlag("ignoreDisk")
    guard isServing else { throw APIError(.unavailable, "the daemon is starting or stopping") }
    if !ignoresDisk, let space = DiskSpace(at: store.path), space.isUnderPressure {
      guard space.isFull else { return .text("ready, but the disk is nearly full\n") }
      throw APIError(.storageFull, "the disk is full; workloads can be stopped and deleted, but not created")
    }
    return .text("ready\n")
  }

  /// Callers who are not administrators get only sums over all owners and workloads.
  @Sendable private func figures(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let isAdministrator = context[CallerKey.self]?.roles.contains(Caller.administrator) ?? false
    let text =
      isAdministrator
      ? metrics.text()
      : Array("# Sums over all owners and workloads; use an administrator's token to get them individually.\n".utf8)
        + metrics.text(summing: Set(["owner", "member"] + kinds.kinds.map(\.singular)))
    return HTTPResponse(contentType: MetricText.contentType, text)
  }

  @Sendable private func version(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    return .json(["version": .string(configuration.version), "features": .array(features)])
  }

  @Sendable private func keySet(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    guard let development = access.development else { throw APIError(.notFound, "the development issuer is disabled") }
    return .json(try development.keySet.json())
  }

  /// Loopback only. Any user of the machine can connect there and get a token, which is why this is disabled by
  /// default.
  @Sendable private func developmentToken(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    guard let development = access.development else { throw APIError(.notFound, "the development issuer is disabled") }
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
  /// The daemon and its confined children connect from loopback for agents, apps, wires and webhooks. What they carry
  /// may be encrypted from end to end, so only the owner of the client's socket tells it from a local account's request.
  fileprivate func isCarriedForWorkload() async throws -> Bool {
    if isWorkload { return true }
    if peer.address.isUnix { return false }
    return try await Thread.attempt(name: "dev-token") { [port = peer.address.port] in
      try SocketTable.isOwnClient(port: port)
    }
  }
}

extension SocketAddress {
  /// Identifies the sending machine: an IPv4 address, or an IPv6 network; `nil` for a Unix socket.
  var source: String? {
    switch self {
    case .ipv4: host
    // One machine can use a whole /64. Addresses below 0::/64 are loopback and IPv4-mapped ones.
    case .ipv6(let high, _, _, _): high == 0 ? host : String(high, radix: 16)
    case .unix: nil
    }
  }

  /// 127.0.0.0/8, ::1, IPv4-mapped loopback, or a Unix socket.
  public var isLoopback: Bool {
    switch self {
    case .ipv4(let address, _): address >> 24 == 127
    case .ipv6(let high, let low, _, _): high == 0 && (low == 1 || low >> 24 == 0xFFFF_7F)
    case .unix: true
    }
  }
}
