import Async
import ClusterAPI
import ClusterSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Scheduler
import Store

/// Tokens, joining, leaving and recovery.
struct ClusterRoutes: Sendable {
  let gateway: Gateway
  let node: ClusterNode?
  let joining: Joining
  let links: any Links
  let planes: Planes?
  let scheduler: Monitor<Scheduler?>
  let rotation: KeyRotation

  var all: [Route] {
    [
      Route(.get, "/v1/cluster") { request, context in
        try request.checkQuery([])
        try request.requireAccept("application/json")
        let place: JSON = node?.json ?? ["clustered": false, "role": "single"]
        guard let members = planes?.members, try context.caller().isAdministrator else { return .json(place) }
        let etcd = await members.status()
        return .json(place.with(["etcd": etcd]))
      },
      Route(.get, "/v1/cluster/tokens", listTokens), Route(.post, "/v1/cluster/tokens", createToken),
      Route(.delete, "/v1/cluster/tokens/{name}", revokeToken),
      Route(.post, "/v1/cluster/join", join), Route(.post, "/v1/cluster/leave", leave),
      Route(.post, "/v1/cluster/recover", recover), Route(.post, "/v1/cluster/spread", spread),
      Route(.get, "/v1/nodes/{name}/downtime", downtime),
    ]
  }

  /// A worker's store is a copy, and a leader cannot remove itself.
  func guarding(_ route: Route) -> Route {
    guard let node, route.method != .get, ["/v1/apply", "/v1/{kinds}", "/v1/{kinds}/{name}"].contains(route.pattern)
    else { return route }
    var route = route
    route.handler = route.handler.wrapped { request, context, next in
      var request = request
      guard node.plane != nil else {
        throw APIError(
          .failedPrecondition,
          "this is the worker \(node.name); resources are declared at a control plane (aether login, or --server)")
      }
      if request.head.method == .delete, context.parameter("kinds") == NodeKind.definition.plural,
        try context.caller().isAdministrator,
        let removed = try await gateway.store.find(NodeRecord.key(context.parameter("name"))).flatMap(
          Typed<V1.Node>.init(_:))
      {
        guard removed.status.role != .leader else {
          let advice = planes == nil ? "" : "; drain it and stop its daemon, so that another control plane takes over"
          throw APIError(
            .failedPrecondition, "node \(removed.metadata.name) is the cluster's leader, and cannot be removed" + advice
          )
        }
        if removed.status.role == .follower, !removed.isDeleting, try !request.queryFlag("purge") {
          try await requireNoData(on: removed.metadata.name)
        }
        // Preparing the removal changes the revision.
        if let expected = try request.expectedRevision(), expected != 0 {
          guard expected == removed.metadata.revision else { return try await next(request, context) }
          request.head.headers.remove("if-match")
        }
        do {
          try await planes?.recordRemoval(of: removed)
        } catch let refusal as APIError {
          throw refusal
        } catch {
          throw APIError(.unavailable, "cannot record the removal in etcd: \(error)")
        }
      }
      return try await next(request, context)
    }
    return route
  }

  /// Unlike a worker, a removed control plane cannot rejoin and bring its data back.
  private func requireNoData(on name: String) async throws {
    let selector = try LabelSelector("\(Metadata.nodeLabel)=\(name)")
    for kind in gateway.kinds.placed {
      let placed = try await gateway.store.all(kind: kind.kind, selector: selector)
      guard let kept = placed.first(where: { !$0.isDeleting && kind.needs(of: $0).keepsData }) else { continue }
      throw APIError(
        .failedPrecondition,
        "control plane \(name) has data that could not move after its removal, such as \(kind.singular) "
          + "\(kept.metadata.name) of \(kept.metadata.owner); move it with `aether node drain \(name)`, or give it up "
          + "with `aether node remove \(name) --force`")
    }
  }

  func administrator(_ request: HTTPRequest, _ context: HTTPContext) throws(APIError) -> Caller {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let caller = try context.caller()
    try caller.requireAdministrator()
    return caller
  }

  // MARK: Tokens

  @Sendable private func listTokens(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    let tokens = try await TokenRecord.all(in: gateway.store, clock: gateway.clock).filter { $0.usesLeft > 0 }
    return .json(["items": .array(tokens.map(\.json))])
  }

  @Sendable private func createToken(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try administrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    func integer(_ field: String, default value: Int64, max: Int64) throws(APIError) -> Int64 {
      let value = try reader.optionalInteger(field) ?? value
      guard (1...max).contains(value) else { throw .invalid(field, "is \(value)", accepted: "1 to \(max)") }
      return value
    }
    let seconds = try integer("lifetimeSeconds", default: 3600, max: 365 * 86_400)
    let uses = try integer("uses", default: 1, max: 100_000)
    let (labels, isForControlPlane) = (try reader.stringMap("labels"), try reader.optionalBool("controlPlane") ?? false)
    try reader.refuseUnknown()
    try NodeNames.check(labels: labels, field: "labels")
    guard let node, let authority = node.plane?.authority else {
      throw APIError(
        .failedPrecondition,
        node == nil
          ? "this daemon is not a control plane; start it with --cluster-listen 0.0.0.0:7444, or the section `cluster`"
          : "this is a worker; tokens are created on a control plane")
    }
    guard !isForControlPlane || gateway.store.isShared else {
      throw APIError(
        .failedPrecondition, "several control planes need etcd; run `aether node init`, or set `store.etcd`")
    }
    let nodes = try await gateway.store.all(V1.Node.self, owner: NodeRecord.owner).filter { !$0.isDeleting }
    var addresses = (nodes.filter { $0.status.role == .leader } + nodes).flatMap { $0.status.addresses }
    // A new member gets the address from which it joins, which should be in the network that etcd uses.
    if isForControlPlane, let preferred = try planes?.members?.ownNodeAddress() { addresses.insert(preferred, at: 0) }
    let token = JoinToken(
      addresses: Array(addresses.distinct.prefix(NodeNames.addressesMax)),
      authority: try authority.certificate.publicKey.fingerprint(), isForControlPlane: isForControlPlane,
      runsEtcd: isForControlPlane && planes?.members != nil)
    let record = try await TokenRecord.create(
      token, lifetime: .seconds(seconds), uses: uses, labels: labels, by: caller.account, in: gateway.store,
      clock: gateway.clock)
    return .json(record.json.with(["token": .string(token.text)]), status: .created)
  }

  @Sendable private func revokeToken(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    guard let token = try await TokenRecord.find(context.parameter("name"), in: gateway.store) else {
      throw APIError(.notFound, "there is no such join token; `aether node tokens` lists them")
    }
    try await gateway.store.delete(token.resource.key)
    return .json(token.json)
  }

  @Sendable private func spread(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let isDryRun = try reader.optionalBool("dryRun") ?? false
    try reader.refuseUnknown()
    guard let scheduler = scheduler.value else {
      throw APIError(.failedPrecondition, "this daemon is not a control plane; replicas are spread on one")
    }
    return .json(try await scheduler.spread(isDryRun: isDryRun).json)
  }

  @Sendable private func downtime(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    guard let scheduler = scheduler.value else {
      throw APIError(.failedPrecondition, "this daemon is not a control plane; nodes are drained on one")
    }
    let drained = try await gateway.store.get(V1.Node.self, NodeRecord.key(context.parameter("name")))
    return .json(try await scheduler.downtime(ofDraining: drained.metadata.name).json)
  }

  // MARK: After a restore

  @Sendable private func recover(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let (discards, isDryRun) = (try reader.optionalBool("discard") ?? false, try reader.optionalBool("dryRun") ?? false)
    let preferred = try reader.stringArray("prefer")
    try reader.refuseUnknown()
    guard let roster = node?.plane?.roster else {
      throw APIError(.failedPrecondition, "this daemon is not a control plane; workers are recovered on one")
    }
    let (nodes, strays) = try await Recovery(gateway: gateway, roster: roster, links: links)
      .recover(preferring: preferred, discards: discards, isDryRun: isDryRun)
    return .json(["nodes": JSON(words: nodes), "items": .array(strays.map(\.json))])
  }

  // MARK: This machine

  @Sendable private func join(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let wish = Joining.Wish(
      token: try JoinToken(parsing: try reader.string("token")), name: try reader.optionalString("name"),
      labels: try reader.stringMap("labels"), through: try reader.stringArray("through"),
      listen: try reader.optionalString("listen"), address: try reader.optionalString("address"))
    try reader.refuseUnknown()
    // Not cancelled with the request: half a join helps nobody.
    let name = try await Task { try await joining.join(wish, gateway) }.value
    return beforeRestart(["node": .string(name)])
  }

  @Sendable private func leave(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let isForced = try reader.optionalBool("force") ?? false
    try reader.refuseUnknown()
    let isRemoved = try await Task { try await joining.leave(isForced: isForced, gateway) }.value
    return beforeRestart(["node": .string(node?.name ?? ""), "removed": .bool(isRemoved)])
  }

  /// An answer for which the restart waits.
  func beforeRestart(_ answer: JSON) -> HTTPResponse {
    var response = HTTPResponse.json(answer, status: .accepted)
    let bytes = answer.bytes()
    response.body = .stream(length: bytes.count) { [joining] writer in
      defer { joining.noteAnswered() }
      try await writer.write(bytes)
    }
    return response
  }
}
