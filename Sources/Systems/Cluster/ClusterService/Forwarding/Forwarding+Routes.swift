import ClusterAPI
import Gateway
import HTTP
import HTTPServer
import JSON
import Model

/// Which requests go where.
extension Forwarding {
  func intercept(_ route: Route, _ gateway: Gateway) -> Route {
    var route = route
    switch route.pattern {
    case "/v1/services": route.handler = route.handler.wrapped(by: allServices)
    case "/v1/events": route.handler = route.handler.wrapped(by: allProcessEvents)
    case "/v1/app-events": route.handler = route.handler.wrapped(by: allAppEvents)
    case "/v1/apply", "/v1/{kinds}", "/v1/{kinds}/{name}":
      if route.method != .get { route.handler = route.handler.wrapped(by: toApprovers) }
    case let pattern:
      if let kind = gateway.kinds.kinds.first(where: { $0.approves && pattern.hasPrefix("/v1/\($0.plural)/{name}/") }) {
        route.handler = route.handler.wrapped { [self] request, context, next in
          guard let approver = try await gateway.store.find(gateway.key(kind: kind.kind, context)) else {
            return try await next(request, context)
          }
          return try await toPlane(of: approver, request, context, next)
        }
      }
      // Kinds that lend their path to another system's API name their resources in its ways.
      guard !route.traits.contains(.needsOnlyStore),
        let kind = gateway.kinds.kinds.first(where: {
          $0.site.isNode && !$0.lendsPath && pattern.hasPrefix("/v1/\($0.plural)/{name}/")
        })
      else { break }
      route.handler = route.handler.wrapped { [self, traits = route.traits] request, context, next in
        if traits.contains(.needsNodeOnlyToUpgrade), !request.headers.contains("upgrade") {
          return try await next(request, context)
        }
        if let resource = try await gateway.store.find(gateway.key(kind: kind.kind, context)),
          let response = try await respond(to: request, context, route: pattern, about: resource)
        {
          return response
        }
        return try await next(request, context)
      }
    }
    return route
  }

  /// For Prometheus, which cannot reach a node behind NAT.
  func metrics(_ request: HTTPRequest, _ context: HTTPContext, _ gateway: Gateway) async throws -> HTTPResponse {
    try request.checkQuery([])
    let caller = try context.caller()
    try caller.requireAdministrator()
    let node = try await gateway.store.get(gateway.key(kind: NodeRecord.kind, context)).metadata.name
    guard backend(of: node) == nil else {
      throw APIError(.failedPrecondition, "node \(node) has no daemon; the metrics about it are the leader's")
    }
    let metrics = HTTPRequest(head: HTTPRequestHead(method: .get, path: "/metrics"))
    guard node == membership.node else { return try await respond(to: metrics, context, on: peer(node)) }
    return try await serving().relayed.respond(to: metrics, from: context.peer, as: caller) { true }
  }

  // MARK: Followers

  /// What is about the daemon itself, or needs only the store.
  private static let ownPaths: Set<String> = [
    "/", "/healthz", "/readyz", "/metrics", "/backup", "/console", "/.well-known/jwks.json", "/v1/version", "/v1/kinds",
    "/v1/openapi.yaml", "/v1/dev/token", "/v1/settings", "/v1/caller", "/v1/caller/rights", "/v1/cluster",
    "/v1/cluster/join", "/v1/cluster/leave", "/v1/cluster/init", ClusterRoutes.quorumRecoveryPath, "/v1/apply",
    "/v1/watch", "/v1/live", "/v1/other-owners",
  ]
  private static let ownPrefixes = ["/console/", "/v1/console/", "/v1/host/"]

  static func isForLeader(_ path: String, _ kinds: [KindDefinition]) -> Bool {
    if ownPaths.contains(path) || ownPrefixes.contains(where: path.hasPrefix) || path.hasPrefix("/v1/resources/") {
      return false
    }
    let segments = path.split(separator: "/", omittingEmptySubsequences: false)
    guard (3...4).contains(segments.count), segments[1] == "v1" else { return true }
    return !kinds.contains { $0.plural == segments[2] && !$0.lendsPath }
  }

  /// What needs only the store and the node of a workload, such as its logs.
  static func isAboutWorkload(_ path: String, _ kinds: [KindDefinition]) -> Bool {
    let segments = path.split(separator: "/")
    guard segments.count > 1, segments[0] == "v1" else { return false }
    if ["workloads", "stats", "pods", "deployments"].contains(segments[1]) { return true }
    return segments.count > 3 && kinds.contains { $0.site.isNode && !$0.lendsPath && $0.plural == segments[1] }
  }

  /// Sends a follower's requests to the leader as they are, before any adapter has seen them.
  @Sendable func front(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws -> HTTPResponse
  {
    // With an admission it comes from within this process.
    guard isFollower, context[RelayMark.self] == nil, context[Admission.self] == nil,
      let gateway = try? serving().gateway,
      Self.isForLeader(request.path, gateway.kinds.kinds),
      // Without a leader, it answers for its own workloads.
      links.isConnected(to: .leader) || !Self.isAboutWorkload(request.path, gateway.kinds.kinds)
    else { return try await next(request, context) }
    if request.headers.contains("aether-proof"), !request.headers.contains("authorization") {
      var context = context
      context[ForLeader.self] = true
      return try await next(request, context)
    }
    return await send(request, context, to: .leader) { try await gateway.caller(ofConnection: request, context) }
  }

  /// The same for the console, whose adapter knows who is behind a session.
  @Sendable func adapt(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws -> HTTPResponse
  {
    guard context[ForLeader.self] == true else { return try await next(request, context) }
    return await send(request, context, to: .leader) {
      guard case .session(let identify) = context[Admission.self] else { return nil }
      return try identify()
    }
  }

  /// Writes of an owner with approvers go to the control plane that runs those.
  @Sendable private func toApprovers(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws
    -> HTTPResponse
  {
    let (gateway, owner) = (try serving().gateway, try context.caller().user)
    for kind in gateway.kinds.kinds where kind.approves && gateway.hasApprovals(owner) {
      if let first = try await store.list(kind: kind.kind, owner: owner, limit: 1).items.first {
        return try await toPlane(of: first, request, context, next)
      }
    }
    return try await next(request, context)
  }

  private func toPlane(of approver: Resource, _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler)
    async throws -> HTTPResponse
  {
    let (node, caller) = (approver.metadata.node, try context.caller())
    if isFollower, node != membership.node, context[RelayMark.self] == nil {
      return await send(request, context, to: .leader) { caller }
    }
    // While that control plane is away, what needs no approval is done here, and the approver refuses the rest.
    guard membership.isLeader, let node, node != membership.node, case .follower = try? await peer(node) else {
      return try await next(request, context)
    }
    return await send(request, context, to: .follower(node)) { caller }
  }

  /// - Parameter identify: `nil`: the request itself says who calls.
  private func send(
    _ request: HTTPRequest, _ context: HTTPContext, to plane: Peer,
    identify: @escaping @Sendable () async throws -> Caller?
  ) async -> HTTPResponse {
    do {
      var relayed = RelayedRequest(request.head, from: context.peer)
      relayed.identified = try await identify().map(IdentifiedCaller.init)
      return try await send(relayed, request.body, to: plane) { (try? await identify()) != nil }
    } catch { return APIError(wrapping: error).response }
  }
}

private enum ForLeader: HTTPContextKey { typealias Value = Bool }
