import AgentService
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import System

/// Lists, descriptions, metrics and logs of sandboxes. None of them resumes one.
extension E2BAPI {
  private enum Order: String, CaseIterable { case asc, desc }
  private enum Direction: String, CaseIterable { case forward, backward }
  private enum Level: String, CaseIterable { case debug, info, warn, error }

  private static let pageSizeMax: Int64 = 1000
  private static let logLinesMax = 10_000

  var inspectionRoutes: [Route] {
    [
      Route(.get, "/e2b/sandboxes") { request, context in
        try request.checkQuery(["metadata"])
        return try .json(text: JSON.array(await matching(request, context).filter(\.isRunning).map(\.listed)).bytes())
      },
      Route(.get, "/e2b/v2/sandboxes", list),
      Route(.get, "/e2b/sandboxes/{id}") {
        .json(try await find($1, for: .get, needsNode: false).sandbox.detail.with(["domain": domain($0)]))
      },
      Route(.get, "/e2b/sandboxes/{id}/metrics", metrics), Route(.get, "/e2b/sandboxes/metrics", latestMetrics),
      Route(.get, "/e2b/sandboxes/{id}/logs", logs), Route(.get, "/e2b/v2/sandboxes/{id}/logs", logs),
    ]
  }

  // MARK: Lists

  /// SDKs encode each key and value, then the pairs as a form, and that as the parameter.
  static func metadataFilter(_ text: String) throws(APIError) -> [(key: String, value: String)] {
    try text.split(separator: "&").map { pair throws(APIError) in
      let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        .compactMap { PercentCoding.decode($0, plusIsSpace: true) }.map { PercentCoding.decode($0) ?? $0 }
      guard parts.count == 2 else { throw .invalid("metadata", "is not valid", accepted: "KEY=VALUE&…, URL-encoded") }
      return (parts[0], parts[1])
    }
  }

  private func matching(_ request: HTTPRequest, _ context: HTTPContext) async throws -> [E2BSandbox] {
    let pairs = try Self.metadataFilter(request.query("metadata").first ?? "")
    return try await resources(of: context.caller()).compactMap(E2BSandbox.init).filter { sandbox in
      pairs.allSatisfy { sandbox.fields.metadata[$0.key] == $0.value }
    }
  }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(
      ["metadata", "order", "startedAfter", "template", "limit", "nextToken"], repeatable: ["state"])
    let (states, template) = (Self.words("state", request), request.query("template").first)
    if let other = states.first(where: { $0 != "running" && $0 != "paused" }) {
      throw APIError.invalid("state", "has \"\(other.prefix(80))\"", accepted: "running, paused")
    }
    let after = try request.query("startedAfter").first.map { text in
      guard let time = Timestamp(text) else { throw APIError.invalid("startedAfter", "is not an RFC 3339 time") }
      return time
    }
    let found = try await matching(request, context).filter {
      (states.isEmpty || states.contains($0.isRunning ? "running" : "paused")) && $0.startedAt >= after ?? $0.startedAt
        && (template == nil || template == $0.fields.template)
    }
    return try Self.page(
      found.map { ($0.startedAt, $0.id, $0.listed) }, request,
      isAscending: request.queryChoice("order", Order.self) == .asc)
  }

  /// The token names the last item of a page, so that none is skipped when others come and go.
  static func page(
    _ items: [(time: Timestamp, id: String, json: JSON)], _ request: HTTPRequest, isAscending: Bool = false
  )
    throws -> HTTPResponse
  {
    func precedes(_ left: (Int64, String), _ right: (Int64, String)) -> Bool {
      isAscending ? left < right : left > right
    }
    let limit = Int(try request.queryInteger("limit", 1...pageSizeMax) ?? 100)
    var rest = items.map { (place: ($0.time.milliseconds, $0.id), json: $0.json) }
    if let token = request.query("nextToken").first {
      let parts = token.split(separator: "_", maxSplits: 1)
      guard parts.count == 2, let time = Int64(parts[0]) else {
        throw APIError.invalid("nextToken", "is not valid", accepted: "X-Next-Token of the previous page")
      }
      rest.removeAll { !precedes((time, String(parts[1])), $0.place) }
    }
    rest.sort { precedes($0.place, $1.place) }
    var response = try HTTPResponse.json(text: JSON.array(rest.prefix(limit).map(\.json)).bytes())
    if rest.count > limit, case let (time, id) = rest[limit - 1].place {
      response.headers.set("x-next-token", "\(time)_\(PercentCoding.encode(id))")
    }
    return response
  }

  /// Clients repeat a parameter, or join its values with commas.
  private static func words(_ name: String, _ request: HTTPRequest) -> [String] {
    request.query(name).flatMap { $0.split(separator: ",") }.map(String.init)
  }

  // MARK: Metrics and logs

  private func samples(of agent: Agent) async throws -> [JSON] {
    try await agents.explained {
      if await agent.observed.presence == .ready, await agent.samples.isEmpty { try await agent.checkDisk() }
      try await agent.sample()
    }
    return await agent.samples
  }

  @Sendable private func metrics(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["start", "end"])
    let start = try request.queryInteger("start", 0 ... .max) ?? 0
    let end = try request.queryInteger("end", 0 ... .max) ?? .max
    let all = try await samples(of: find(context, for: .get).agent)
    return .json(.array(all.filter { start <= $0["timestampUnix"].whole && $0["timestampUnix"].whole <= end }))
  }

  @Sendable private func latestMetrics(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([], repeatable: ["sandbox_ids"])
    let ids = Set(Self.words("sandbox_ids", request))
    var latest: JSONObject = [:]
    for resource in try await resources(of: context.caller()) where ids.contains(resource.metadata.name) {
      let (agent, id) = (try await fleet.agent(resource), resource.metadata.name)
      if await agent.isHere {
        latest[id] = try await samples(of: agent).last
      } else {
        // A node that is away must not hide the others.
        latest[id] =
          (try? await agents.ask(nodeOf: agent, .get, "/e2b/sandboxes/\(id)/metrics", [:], context)).items.last
      }
    }
    return .json(["sandboxes": .object(latest)])
  }

  /// Those of `aether agent logs`.
  @Sendable private func logs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let isV2 = request.path.hasPrefix("/e2b/v2/")
    try request.checkQuery(isV2 ? ["cursor", "limit", "direction", "level", "search"] : ["start", "limit"])
    let cursor = try request.queryInteger(isV2 ? "cursor" : "start", 0 ... .max)
    let limit = Int(try request.queryInteger("limit", 0...Int64(Self.logLinesMax)) ?? 1000)
    let isBackward = try request.queryChoice("direction", Direction.self) == .backward
    let least = try request.queryChoice("level", Level.self) ?? .debug
    let (levels, search) = (Level.allCases.drop { $0 != least }.map(\.rawValue), request.query("search").first ?? "")
    let journal = try await find(context, for: .logs).agent.journal
    let text = try await Thread.attempt(name: "agent") {
      journal.read(tail: Self.logLinesMax) { stored in
        let all = stored.filter { entry in
          let time = entry["seq"].whole / 1000
          return (isBackward ? time <= cursor ?? time : time >= cursor ?? time) && levels.contains(entry["level"].text)
            && (search.isEmpty || entry["message"].text.contains(search))
        }
        let entries = (isBackward ? all.reversed() : all).prefix(limit).map {
          $0.members("timestamp", "level", "message").with(["fields": $0.members("source")])
        }
        guard !isV2 else { return ["logs": .array(entries)] }
        let lines = entries.map { $0.members("timestamp").with(["line": $0["message"]]) }
        return ["logs": .array(lines), "logEntries": .array(entries)]
      }
    }
    return try .json(text: text)
  }
}
