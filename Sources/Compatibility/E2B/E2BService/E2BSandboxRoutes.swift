import AgentService
import AgentsSchema
import Bytes
import Crypto
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Store
import Synchronization

/// The life of a sandbox.
extension E2BAPI {
  static let retention = "a paused sandbox is kept until it is killed"
  private static let forksMax: Int64 = 20
  /// A sandbox whose daemon ends before it has started is deleted this much later.
  private static let startSeconds = (Step.create.bound + Step.start.bound).components.seconds
  /// SDKs wait for a minute, and the sandbox has yet to start.
  private static let firstUsePatience = Duration.seconds(45)
  /// Idempotency keys of the creations in progress.
  private static let pendingKeys = Mutex<Set<String>>([])

  var sandboxRoutes: [Route] {
    [
      Route(.post, "/e2b/sandboxes", create), Route(.post, "/e2b/v2/sandboxes", create),
      Route(.delete, "/e2b/sandboxes/{id}") { _, context in
        try await delete(find(context, for: .delete).agent, by: context.caller())
        return HTTPResponse(status: .noContent)
      },
      Route(.post, "/e2b/sandboxes/{id}/timeout") { try await setTimeout("timeout", shortens: true, $0, $1) },
      Route(.post, "/e2b/sandboxes/{id}/refreshes") { try await setTimeout("duration", shortens: false, $0, $1) },
      Route(.post, "/e2b/sandboxes/{id}/pause", pause),
      Route(.post, "/e2b/sandboxes/{id}/connect") { try await connect($0, $1, isResume: false) },
      Route(.post, "/e2b/v2/sandboxes/{id}/connect") { try await connect($0, $1, isResume: false) },
      Route(.post, "/e2b/sandboxes/{id}/resume") { try await connect($0, $1, isResume: true) },
      Route(.post, "/e2b/sandboxes/{id}/fork", fork),
      Route(.put, "/e2b/sandboxes/{id}/network", setNetwork),
      Route(.post, "/e2b/relayed/{name}", readyForGateway),
      Route(.put, "/e2b/sandboxes/{id}/paused-retention") { request, context in
        var reader = try await Self.fields(of: request)
        try reader.refuse("pausedRetentionSeconds", Self.retention)
        try reader.refuseUnknown()
        _ = try await find(context, for: .control, needsNode: false)
        return HTTPResponse(status: .noContent)
      },
    ]
  }

  // MARK: Beginning and end

  @Sendable private func create(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (caller, body) = (try context.caller(), try await request.document())
    let wanted = try E2BCreation(body, settings)
    var e2b = wanted.spec["e2b"] ?? [:]
    let key = request.headers["idempotency-key"].map { Hex.encode(Digest.sha256("\($0)\n\(caller.user)".utf8)) }
    if let key, !Self.pendingKeys.withLock({ $0.insert(key).inserted }) {
      throw APIError(.unavailable, "a request with this Idempotency-Key is in progress", retryAfterSeconds: 1)
    }
    defer { if let key { Self.pendingKeys.withLock { _ = $0.remove(key) } } }
    if let key {
      let mark = key + Hex.encode(Digest.sha256(body.bytes(.canonical)))
      if let earlier = try await resources(of: caller).compactMap(E2BSandbox.init).first(where: {
        ($0.fields.request ?? "").hasPrefix(key)
      }) {
        guard earlier.fields.request == mark else {
          throw APIError(.failedPrecondition, "the Idempotency-Key has been used for another request")
        }
        let (agent, _) = try await find(earlier.id, for: .exec, by: caller, needsNode: false)
        return .json(try await ready(agent, timeout: nil, request, context), status: .created)
      }
      e2b = e2b.with(["request": .string(mark)])
    }
    for volume in V1.Agent.Spec(wanted.spec).mounts.compactMap(\.volume) {
      // The sandbox would wait for it.
      _ = try await calls(request, context).call(.get, Self.path(ofVolume: volume))
    }
    let origin = try await origin(of: wanted.template, calls(request, context), timeout: Self.firstUsePatience)
    let environment = await variables(of: origin, for: caller).merging(wanted.spec["environment"] ?? [:])
    let spec = origin.spec.merging(wanted.spec).with(["e2b": e2b, "environment": environment])
    return .json(try await start(spec, timeout: wanted.timeout, request, context), status: .created)
  }

  /// Creates a sandbox, whose timeout begins when it runs.
  private func start(_ spec: JSON, timeout: Int64, _ request: HTTPRequest, _ context: HTTPContext) async throws -> JSON
  {
    let caller = try context.caller()
    let id = E2BSandbox.id(owner: caller.user)
    // The answer has its token.
    try gateway.authorize(.exec, kind: V1.Agent.kind, name: id, by: caller)
    let environment = (spec["environment"] ?? [:]).with([
      "E2B_SANDBOX": "true", "E2B_SANDBOX_ID": .string(id), "E2B_TEMPLATE_ID": spec["e2b"]?["template"],
    ])
    let whole = E2BSandbox.spec(spec, endingIn: timeout + Self.startSeconds).with([
      "environment": environment, "sleepAfter": "0s",
    ])
    let agent = try await declare(id, whole, by: caller)
    return try await discarding(agent) { try await ready(agent, timeout: timeout, request, context) }
  }

  /// Waits for a new agent to start, on whichever node.
  ///
  /// - Parameter timeout: begins then. `nil`: a sandbox has been waited for before, or it is a template.
  /// - Returns: the handle of a sandbox.
  func ready(_ agent: Agent, timeout: Int64?, _ request: HTTPRequest, _ context: HTTPContext) async throws -> JSON {
    if let answer = try await agents.ask(
      nodeOf: agent, .post, "/e2b/relayed/" + agent.key.name, JSON.null.with(["timeout": timeout.map(JSON.integer)]),
      context)
    {
      return answer.with(["domain": domain(request)])
    }
    try await agent.noteUse(by: context.caller().account)
    let isSandbox = await agent.resource.spec.e2b != nil
    if timeout != nil || !isSandbox { try await agent.untilReady() }
    if await agent.desired.state == .running, await agent.spec.fields.e2bProcess != nil {
      try await agent.untilStartCommandIsReady(agent.lease(for: .request, on: context.peer.loop))
    }
    if let timeout { try await agent.run(for: timeout, shortens: true) }
    return isSandbox ? try await handle(of: agent, request, context) : [:]
  }

  /// The node's side of that. The gateway has created the agent, since it has the quotas.
  @Sendable private func readyForGateway(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    guard try context.caller().isRelayed else { return try await refuse(request, context) }
    let timeout = try await request.document()["timeout"]?.integerValue
    return .json(try await ready(agents.find(context, for: .exec), timeout: timeout, request, context))
  }

  func declare(_ name: String, _ spec: JSON, by caller: Caller) async throws -> Agent {
    let resource = Resource(kind: V1.Agent.kind, metadata: Metadata(name: name, owner: caller.user), spec: spec)
    do { return try await fleet.agent(gateway.create(resource, by: caller)) } catch let error as StoreError {
      guard case .quotaExceeded = error else { throw error }
      // E2B's status for too many sandboxes.
      throw APIError(.rateLimited, error.apiError.message + "; paused sandboxes and snapshots are agents, too")
    }
  }

  /// Deletes the new agent if `work` fails or the client leaves, since nobody would know of it.
  func discarding<Value>(_ agent: Agent, _ work: () async throws -> Value) async throws -> Value {
    do { return try await work() } catch {
      await Task {
        do { try await delete(agent, by: nil) } catch { await agent.warn("cannot delete a failed sandbox", error) }
      }.value
      throw error
    }
  }

  /// Waits for the agent to be gone, so that the quota has room again; a longer deletion goes on by itself.
  func delete(_ agent: Agent, by caller: Caller?) async throws {
    let outcome = try await gateway.commit([.delete(agent.key, uid: agent.uid)], by: caller)
    if let resource = outcome.first?.resource { await agent.take(resource) }
    _ = try? await within(AgentAPI.platformPatience) { try await gateway.store.wait(for: agent.resource.untyped) }
  }

  /// What a client needs to use a sandbox.
  private func handle(of agent: Agent, _ request: HTTPRequest, _ context: HTTPContext) async throws -> JSON {
    let tenure = try gateway.tenure(of: context.caller())
    try await agent.makePortKey()
    guard let sandbox = await agent.sandbox else { throw E2BSandbox.missing(agent.key.name) }
    return sandbox.identity.with([
      "domain": domain(request), "envdAccessToken": await agent.token(.envd, tenure: tenure).map(JSON.string),
      "trafficAccessToken": await agent.token(.traffic, tenure: tenure).map(JSON.string),
    ])
  }

  /// SDKs put nothing after it, so it has the port at which the client has reached the gateway.
  func domain(_ request: HTTPRequest) -> JSON {
    let port = request.head.authority.split(separator: ":").dropFirst().last.flatMap { UInt16($0) }
    return .string(settings.domain + (port.map { ":\($0)" } ?? ""))
  }

  // MARK: Time

  private func setTimeout(_ field: String, shortens: Bool, _ request: HTTPRequest, _ context: HTTPContext)
    async throws -> HTTPResponse
  {
    var reader = try await Self.fields(of: request)
    guard let seconds = try reader.seconds(field) ?? (shortens ? nil : 15) else {
      throw APIError.invalid(field, "is missing", accepted: "seconds")
    }
    try reader.refuseUnknown()
    try await find(context, for: .control).agent.run(for: seconds, shortens: shortens)
    return HTTPResponse(status: .noContent)
  }

  @Sendable private func pause(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try await Self.fields(of: request)
    let (keepsMemory, isStrict) = (try reader.optionalBool("memory"), try reader.optionalBool("requireHealthyGuest"))
    try reader.refuseUnknown()
    let (agent, _) = try await find(context, for: .control)
    if isStrict == true { try await agents.explained { try await agent.probe() } }
    try await agent.request(keepsMemory == false ? .stop : .hibernate) { agent, _ in
      guard agent.desired.state == .running else { throw APIError(.conflict, "the sandbox is already paused") }
      return true
    }
    try await agent.untilReady()
    return HTTPResponse(status: .noContent)
  }

  /// Also for `resume`, which older SDKs call.
  private func connect(_ request: HTTPRequest, _ context: HTTPContext, isResume: Bool) async throws -> HTTPResponse {
    var reader = try await Self.fields(of: request)
    let (seconds, keepsMemory) = (try reader.seconds("timeout"), try reader.optionalBool("memory"))
    for field in ["cpuCount", "memoryMB"] {
      try reader.refuse(field, "a new size needs a restart; change spec.cpu or spec.memory of the agent")
    }
    // They send false for "as it was".
    if isResume, try reader.optionalBool("autoPause") == true {
      throw APIError(.unimplemented, "autoPause is not supported here: it stays as it was at the creation")
    }
    try reader.refuseUnknown()
    let (agent, sandbox) = try await find(context, for: .exec)
    if isResume, sandbox.isRunning { throw APIError(.conflict, "the sandbox is already running") }
    let wasPaused = try await agent.run(
      for: seconds ?? E2BSandbox.defaultTimeout, shortens: false, resumes: true, reboots: keepsMemory == false)
    let lease = try await agent.lease(for: .request, on: context.peer.loop)
    await agent.awaitStartCommandBriefly(lease)
    await lease.release()
    return .json(try await handle(of: agent, request, context), status: wasPaused ? .created : .ok)
  }

  // MARK: Forks and the network

  /// Each fork succeeds or fails by itself.
  @Sendable private func fork(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try await Self.fields(of: request)
    let seconds = try reader.seconds("timeout") ?? E2BSandbox.defaultTimeout
    let count = try reader.integer("count", 1...Self.forksMax) ?? 1
    try reader.refuseUnknown()
    let (agent, sandbox) = try await find(context, for: .exec, needsNode: false)
    // All are of the same moment.
    let checkpoint = count > 1 ? "fork-" + Hex.encode(SecureRandom.bytes(4)) : nil
    let path = "/v1/agents/\(sandbox.id)/checkpoints/\(checkpoint ?? "")"
    if let checkpoint, try await agents.ask(nodeOf: agent, .put, path, [:], context) == .none {
      try await gateway.requireDiskRoom(for: agent.key.owner)
      try await agents.explained { try await agent.takeCheckpoint(checkpoint) }
    }
    let spec = sandbox.resource.spec.json.members("environment", "e2bEgress").with([
      "from": JSON.null.with(["agent": .string(sandbox.id), "checkpoint": checkpoint.map(JSON.string)]),
      "e2b": sandbox.fields.json.with(["timeout": .integer(seconds), "startedAt": .none, "request": .none]),
    ])
    var results: [JSON] = []
    for _ in 0..<count where !Task.isCancelled {
      do { results.append(["sandbox": try await start(spec, timeout: seconds, request, context)]) } catch {
        let error = APIError(wrapping: error)
        results.append(["error": Self.error(HTTPStatus(error.code.httpStatus), error.message)])
      }
    }
    if let checkpoint {
      await Task {
        do {
          if try await agents.ask(nodeOf: agent, .delete, path, [:], context) == .none {
            try await agent.deleteCheckpoint(checkpoint)
          }
        } catch {
          await agent.warn("cannot delete a checkpoint", error)
        }
      }.value
    }
    return .json(.array(results), status: .created)
  }

  @Sendable private func setNetwork(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try await Self.fields(of: request)
    let internet = try reader.optionalBool("allow_internet_access")
    let network = try E2BNetwork(&reader, internet: internet, settings)
    try await update(find(context, for: .apply).agent.key, by: context.caller()) { network.applied(to: $0) }
    return HTTPResponse(status: .noContent)
  }

  @discardableResult
  func update(_ key: ResourceKey, by caller: Caller, _ change: (_ spec: JSON) throws -> JSON) async throws -> Resource {
    try gateway.authorize(.apply, kind: key.kind, name: key.name, by: caller)
    for _ in 0..<100 {
      let stored = try await gateway.store.get(key)
      var wanted = stored
      wanted.spec = try change(stored.spec)
      do {
        let changed = try await gateway.replace(stored, with: wanted, by: caller)
        try await fleet.agent(stored).take(changed)
        return changed
      } catch StoreError.conflict {}
    }
    throw APIError(.conflict, "\(key.name) is being modified concurrently")
  }
}

extension JSON {
  /// With the members of another object in place of its own.
  func merging(_ other: JSON) -> JSON {
    let members = (objectValue?.members ?? []) + (other.objectValue?.members ?? [])
    return .object(JSONObject(members.map { ($0.name, $0.value) }))
  }
}
