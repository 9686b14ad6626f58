import HTTP
import HTTPServer
import Identity
import JSON
import Model
import Store

/// Quotas of owners and their current use.
extension Gateway {
  var quotaRoutes: [Route] {
    [Route(.get, "/v1/quota", quota), Route(.put, "/v1/quota", setQuotas), Route(.get, "/v1/stats", stats)]
  }

  /// Those of the configuration, unless an administrator has set others.
  func limits(of owner: String) -> QuotaAmounts {
    var limits = configuration.quotas.limits(of: owner)
    let stored = access.users.quotas(of: owner)
    guard !stored.isEmpty, let read = try? Quotas(.object(stored), path: "") else { return limits }
    for quota in Quota.allCases where stored[quota.name] != nil { limits[quota] = read.everyone[quota] }
    return limits
  }

  @Sendable private func setQuotas(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try requireAdministrator(request, context)
    let (owner, document) = (try context.caller().user, try await request.document())
    var reader = try FieldReader(document, path: "")
    for quota in Quota.allCases { _ = reader.optional(quota.name) }
    try reader.refuseUnknown()
    _ = try Quotas(document, path: "")
    try await change(access.users) { (list) throws(IdentityError) in
      try list.changeQuotas(document.objectValue ?? [:], of: owner)
    }
    return try await quota(request, context)
  }

  @Sendable private func stats(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let usage = await controller.usage(owner: try context.caller().user)
    let items = usage.sorted { $0.key < $1.key }.map { key, usage, cpuMillicores -> JSON in
      var item: JSONObject = [
        "kind": .string(key.kind), "name": .string(key.name),
        "cpuNanoseconds": .integer(Int64(clamping: usage.cpuNanoseconds)),
        "memoryBytes": .integer(Int64(clamping: usage.memoryBytes)), "processes": .integer(Int64(usage.taskCount)),
      ]
      if let cpuMillicores { item["cpuMillicores"] = .integer(cpuMillicores) }
      if let limit = usage.memoryLimitBytes { item["memoryLimitBytes"] = .integer(Int64(clamping: limit)) }
      return .object(item)
    }
    return .json(["items": .array(items)])
  }

  @Sendable private func quota(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let owner = try context.caller().user
    let limits = self.limits(of: owner)
    var used = try await store.use(of: owner)
    (used[.requests], used[.requestBytes]) = shares.amounts(of: owner)
    var answer: JSONObject = [:]
    for quota in Quota.allCases {
      var item: JSONObject = [:]
      if quota != .requestsPerSecond { item["used"] = .integer(used[quota]) }
      if limits[quota] != .max {
        item["limit"] = .integer(limits[quota])
      } else if quota == .requestsPerSecond {
        item["limit"] = .integer(Int64(configuration.requestsPerSecond))
      }
      answer[quota.name] = .object(item)
    }
    return .json(["owner": .string(owner), "quotas": .object(answer)])
  }

  /// The quota that the caller's writes must respect.
  public func storeQuota(of owner: String) -> StoreQuota {
    StoreQuota(owner: owner, limits: limits(of: owner))
  }

  /// A quota on a sum of declared limits is useless for workloads without a limit, so these are required.
  func requireDeclaredLimits(_ resource: Resource, _ kind: KindDefinition) throws(APIError) {
    let limits = self.limits(of: resource.metadata.owner)
    for (quota, path) in kind.quotaFields where limits[quota] != .max {
      let value = path.split(separator: ".").reduce(Optional(resource.spec)) { $0?[String($1)] }
      if value ?? .null == .null {
        throw .invalid(
          "spec.\(path)", "is missing",
          accepted: "an amount, since quotas.\(quota.name) is set in the daemon's configuration"
            + " or with aether user quota")
      }
    }
  }

  // MARK: Requests

  /// Counts a request towards its owner's quota until its response has been sent, and ends a long response when its
  /// caller is no longer authorized.
  @Sendable func share(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler
  ) async throws -> HTTPResponse {
    guard let caller = context[CallerKey.self] else { return try await next(request, context) }
    let head = HTTPRequest(head: request.head)
    let admitted = Admitted(caller, access.users.user(named: caller.account))
    // A quota that is too small must not prevent its own correction.
    let isCorrection = caller.isAdministrator && request.method == .put && request.path == "/v1/quota"
    let limits = isCorrection ? Quotas().everyone : limits(of: caller.user)
    let share = try Share(shares, owner: caller.user, limits: limits) { [self] in
      await isAdmitted(head, context, as: admitted)
    }
    return try await respond(to: request, context, with: next, within: share, until: caller.expiresAt)
  }

  func respond(
    to request: HTTPRequest, _ context: HTTPContext, with next: HTTPHandler, within share: Share,
    until expiry: Timestamp
  ) async throws -> HTTPResponse {
    var response = try await Share.$current.withValue(share) { try await next(request, context) }
    switch response.body {
    case .stream(let length, let produce):
      response.body = .stream(length: length) { writer in
        try await Share.$current.withValue(share) {
          guard length == nil else { return try await produce(writer) }
          try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await produce(writer) }
            group.addTask {
              try await Share.untilRefused(share, expiresAt: expiry)
              throw APIError(.unauthenticated, "the token is no longer valid")
            }
            defer { group.cancelAll() }
            try await group.next()
          }
        }
      }
    case .upgrade(let makeHandler):
      response.body = .upgrade { connection in Share.$current.withValue(share) { makeHandler(connection) } }
    case .none, .bytes, .file: break
    }
    return response
  }

  /// In the body of a WebSocket: returns soon after the caller's token or certificate has expired, or been revoked.
  public static func untilCallerIsRefused() async throws {
    try await Share.untilRefused(Share.current, expiresAt: .now() + .seconds(3650 * 86_400))
  }

  /// What decided, besides the token, that a request was allowed.
  private struct Admitted: Sendable, Equatable {
    var team: String?
    var rules: [JSON]
    var isViewer: Bool

    init(_ caller: Caller, _ user: UserList.User?) {
      let user = caller.isAdministrator ? nil : user
      (team, rules, isViewer) = (user?.team, user?.access ?? [], user?.roles.contains(Rights.viewer) ?? false)
    }
  }

  /// Authenticates the caller as for a new request. With other rights the caller has to ask anew.
  private func isAdmitted(_ request: HTTPRequest, _ context: HTTPContext, as earlier: Admitted) async -> Bool {
    if let caller = context[CallerKey.self], Admitted(caller, access.users.user(named: caller.account)) != earlier {
      return false
    }
    do {
      _ = try await authenticate(request, context, .immediate { _, _ in HTTPResponse() })
      return true
    } catch {
      // Only an invalid token ends the response: not an exceeded rate limit, nor an unreachable issuer.
      let code = (error as? APIError)?.code
      return code != .unauthenticated && code != .forbidden
    }
  }
}
