import AgentService
import AgentsSchema
import Bytes
import Crypto
import Gateway
import HTTP
import HTTPServer
import Images
import JSON
import Model

/// Templates and snapshots. Those that the API makes are hibernating agents with `spec.e2bTemplate`, of which sandboxes
/// are forks; the others are images.
extension E2BAPI {
  static let buildLimits =
    "a template is built from an image alone, without steps, tags or a start command; prepare a sandbox and call "
    + "create_snapshot(name), or build an image elsewhere and use `aether image import`"

  private static let base = "base"
  private static let buildPrefix = "template-"

  var templateRoutes: [Route] {
    [
      Route(.post, "/e2b/sandboxes/{id}/snapshots", snapshot), Route(.get, "/e2b/snapshots", listSnapshots),
      Route(.get, "/e2b/templates", listTemplates), Route(.get, "/e2b/v2/templates", listTemplates),
      Route(.get, "/e2b/templates/aliases/{name}") { _, context in
        let (name, caller) = (context.parameter("name"), try context.caller())
        try gateway.authorize(.get, kind: V1.Agent.kind, .some, by: caller)
        _ = try await origin(of: name, for: caller)
        return .json(["templateID": .string(name), "public": false])
      },
      Route(.delete, "/e2b/templates/{name}", deleteTemplate),
      Route(.post, "/e2b/v3/templates", nameBuild),
      Route(.post, "/e2b/v2/templates/{name}/builds/{build}", build),
      Route(.get, "/e2b/templates/{name}/builds/{build}/status", buildStatus),
    ]
  }

  // MARK: Finding

  /// E2B's names have this tag unless they have another.
  private static func plain(_ name: String) -> String { name.hasSuffix(":default") ? String(name.dropLast(8)) : name }

  private static func name(of template: Resource) -> String { template.agentSpec.e2bTemplate?.name ?? "" }

  /// The oldest first.
  private func templates(named name: String? = nil, of caller: Caller) async throws -> [Resource] {
    try await resources(of: caller)
      .filter { $0.agentSpec.e2bTemplate != nil && (name.map(Self.plain) ?? Self.name(of: $0)) == Self.name(of: $0) }
      .sorted { $0.metadata.createdAt < $1.metadata.createdAt }
  }

  /// The part of a sandbox's specification that its template gives.
  func origin(of template: String, for caller: Caller) async throws -> JSON {
    for resource in try await templates(named: template, of: caller).reversed() {
      let agent = try await fleet.agent(resource)
      let isMade = await agent.isHere ? await agent.record.sandbox != nil : resource.agentStatus.has(.sandbox)
      if isMade { return ["from": ["agent": .string(resource.metadata.name)]] }
    }
    let name = Self.plain(template)
    if let image = settings.templates[name] { return settings.size.with(["image": .string(image)]) }
    if name == Self.base {
      // Its rights depend on that, so it is not left for later.
      let hasMachines = fleet.machines.buildProgress != nil || (try? fleet.machines.edition()) != nil
      let isCell = settings.size["isolation"] ?? "auto" == "auto" && !hasMachines
      return isCell ? settings.size.with(["isolation": "cell"]) : settings.size
    }
    // A name that was meant for E2B must not fetch whatever a registry has under it.
    do { _ = try await fleet.images.image(name, owner: caller.user, pull: .never) } catch {
      throw APIError(
        .notFound,
        "template \"\(name.prefix(200))\" was not found; accepted: \(Self.base), a snapshot, a name of "
          + "agents.e2b.templates in the daemon's configuration, or an image of yours (aether image pull, or import)")
    }
    return settings.size.with(["image": .string(name)])
  }

  @Sendable private func listTemplates(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["teamID", "limit", "nextToken"])
    func item(_ name: String, build: String, _ spec: JSON, _ time: Timestamp, isReady: Bool) -> (
      Timestamp, String, JSON
    ) {
      let json: JSON = [
        "templateID": .string(name), "buildID": .string(build), "public": false, "aliases": [.string(name)],
        "names": [.string(name)], "createdAt": .string(time.description), "updatedAt": .string(time.description),
        "createdBy": .null, "lastSpawnedAt": .null, "spawnCount": 0, "buildCount": 1,
        "envdVersion": .string(E2BSandbox.envdVersion), "buildStatus": isReady ? "ready" : "building",
      ]
      return (time, build, json.withSize(of: spec))
    }
    let configured = Set(settings.templates.keys).union([Self.base]).map {
      item($0, build: $0, settings.size, Timestamp(milliseconds: 0), isReady: true)
    }
    let made = try await templates(of: context.caller()).map {
      item(
        Self.name(of: $0), build: $0.metadata.name, $0.spec, $0.metadata.createdAt,
        isReady: $0.agentStatus.has(.sandbox)
      )
    }
    return try Self.page(configured + made, request)
  }

  @Sendable private func deleteTemplate(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (name, caller) = (context.parameter("name"), try context.caller())
    let found = try await templates(named: name, of: caller)
    guard !found.isEmpty else {
      throw APIError(.notFound, "there is no snapshot or built template \"\(name.prefix(200))\"")
    }
    try await delete(found, by: caller)
    return HTTPResponse(status: .noContent)
  }

  private func delete(_ templates: some Collection<Resource>, by caller: Caller) async throws {
    for template in templates {
      try gateway.authorize(.delete, kind: V1.Agent.kind, name: template.metadata.name, by: caller)
    }
    for template in templates { try await delete(fleet.agent(template), by: caller) }
  }

  /// A template replaces the earlier ones of its name once it is complete.
  private func deleteEarlier(than agent: Agent, by caller: Caller) async throws {
    let all = try await templates(named: Self.name(of: agent.resource), of: caller)
    guard let place = all.firstIndex(where: { $0.metadata.uid == agent.uid }) else { return }
    try await delete(all[..<place], by: caller)
  }

  // MARK: Snapshots

  private static func view(ofSnapshot name: String) -> JSON { ["snapshotID": .string(name), "names": [.string(name)]] }

  @Sendable private func snapshot(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try await Self.fields(of: request)
    let id = "snapshot-" + Hex.encode(SecureRandom.bytes(8))
    let (name, keepsMemory) = (Self.plain(try reader.optionalString("name") ?? id), try reader.optionalBool("memory"))
    try reader.refuseUnknown()
    let (caller, source) = (try context.caller(), try await find(context, for: .exec, needsNode: false).sandbox.id)
    let spec: JSON = [
      "from": ["agent": .string(source)], "state": keepsMemory == false ? "stopped" : "hibernated",
      "sleepAfter": "5m", "e2bTemplate": ["name": .string(name)],
    ]
    let agent = try await declare(id, spec, by: caller)
    try await discarding(agent) {
      _ = try await ready(agent, timeout: nil, request, context)
      try await deleteEarlier(than: agent, by: caller)
    }
    return .json(Self.view(ofSnapshot: name), status: .created)
  }

  @Sendable private func listSnapshots(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["sandboxID", "name", "limit", "nextToken"])
    let found = try await templates(named: request.query("name").first, of: context.caller()).filter {
      guard let source = $0.agentSpec.from?.agent else { return false }
      return source == request.query("sandboxID").first ?? source
    }
    return try Self.page(
      found.map { ($0.metadata.createdAt, $0.metadata.name, Self.view(ofSnapshot: Self.name(of: $0))) }, request)
  }

  // MARK: Builds

  /// Nothing is stored yet: the id of the build carries the size to the next request.
  @Sendable private func nameBuild(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try gateway.authorize(.apply, kind: V1.Agent.kind, .some, by: context.caller())
    var reader = try await Self.fields(of: request)
    let name = JSON.string(Self.plain(try reader.optionalString("alias") ?? reader.string("name")))
    let cores = try reader.integer("cpuCount", 1...AgentSpec.millicores.upperBound / 1000) ?? 0
    let mebibytes = try reader.integer("memoryMB", AgentSpec.memoryMebibytes) ?? 0
    try reader.refuse("tags", Self.buildLimits)
    try reader.refuse("minFreeDiskMb", "the disk is agents.e2b.disk of the daemon's configuration")
    try reader.refuseUnknown()
    return .json(
      [
        "templateID": name, "buildID": .string("\(Hex.encode(SecureRandom.bytes(8)))-\(cores)-\(mebibytes)"),
        "public": false, "names": [name], "aliases": [name], "tags": [],
      ], status: .accepted)
  }

  /// The agent pulls its image and starts, like any other, and then falls asleep.
  @Sendable private func build(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try await Self.fields(of: request)
    for field in ["steps", "startCmd", "readyCmd", "fromTemplate"] { try reader.refuse(field, Self.buildLimits) }
    try reader.refuse("fromImageRegistry", "the daemon takes a registry's password from a secret of yours")
    // There is no cache that it could skip.
    _ = try reader.optionalBool("force")
    let image = try reader.string("fromImage")
    try reader.refuseUnknown()
    let id = context.parameter("build")
    let size = id.split(separator: "-").dropFirst().compactMap { Int64($0) }
    guard size.count == 2 else { throw APIError(.notFound, "there is no build \(id.prefix(80))") }
    let spec = settings.size.with([
      "image": .string(image), "sleepAfter": "1s", "e2bTemplate": ["name": .string(context.parameter("name"))],
      "cpu": size[0] > 0 ? .integer(size[0]) : settings.size["cpu"],
      "memory": size[1] > 0 ? .string("\(size[1])Mi") : settings.size["memory"],
    ])
    _ = try await declare(Self.buildPrefix + id, spec, by: context.caller())
    return HTTPResponse(status: .accepted)
  }

  @Sendable private func buildStatus(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (name, id, caller) = (context.parameter("name"), context.parameter("build"), try context.caller())
    let all = try await templates(named: name, of: caller)
    guard let resource = all.first(where: { $0.metadata.name == Self.buildPrefix + id }) else {
      throw APIError(.notFound, "there is no build \(id.prefix(80))")
    }
    let agent = try await fleet.agent(resource)
    let (failure, isSettled) = try await progress(ofBuild: agent, context)
    var answer: JSON = ["templateID": .string(name), "buildID": .string(id), "logs": [], "logEntries": []]
    // Those who only look change nothing.
    let tidies = gateway.allows(.delete, kind: V1.Agent.kind, name: resource.metadata.name, by: caller)
    if let failure {
      answer = answer.with(["status": "error", "reason": ["message": .string(failure)]])
      if tidies { try await delete(agent, by: caller) }
    } else {
      answer = answer.with(["status": isSettled ? "ready" : "building"])
      if tidies, isSettled { try await deleteEarlier(than: agent, by: caller) }
    }
    return .json(answer)
  }

  private func progress(ofBuild agent: Agent, _ context: HTTPContext) async throws -> (
    failure: String?, isSettled: Bool
  ) {
    if let state = try await agents.ask(nodeOf: agent, .get, "/v1/agents/\(agent.key.name)/state", [:], context) {
      let status = await agent.resource.status
      let hasFailed = state["phase"] == "Error" || status["sandbox"] == nil
      return (hasFailed ? status["lastFault"]?["message"]?.stringValue : nil, state["settled"] == true)
    }
    await agent.settle(atMost: .seconds(1))
    let (life, facts) = (await agent.life, await agent.facts)
    return (facts.presence == .absent || life.state == .error ? facts.fault?.message : nil, life.isSettled)
  }
}
