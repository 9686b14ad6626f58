import Async
import Bytes
import Crypto
import Gateway
import Governance
import HTTP
import HTTPServer
import JSON
import Model
import SwarmSchema
import SwarmService
import WebSocket

/// The WebSocket of Aether Swarm's dashboard. Every message is `{type, payload}`.
extension SwarmRoutes {
  @Sendable func events(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let (caller, headers) = (try context.caller(), request.headers)
    let follower = SwarmFollower(routes: self, caller: caller)
    _ = await follower.news()
    return try WebSocketUpgrade.response(to: request) { socket in
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask {
          while true {
            let seen = swarms.changes.value
            for frame in await follower.news() { try await socket.send(frame.text()) }
            // A busy swarm's events are sent together.
            try await Task.sleep(for: .milliseconds(200))
            try await swarms.changes.wait { $0 != seen }
          }
        }
        group.addTask {
          for try await message in socket {
            var frames: [JSON]
            do {
              // Each message is rate-limited and audited as a request is.
              frames = try await gateway.call(
                request.path, from: context.peer, authorization: headers["authorization"],
                owner: headers["aether-owner"], admission: context[Admission.self]
              ) { caller in try await answer(message, follower, caller) }
            } catch { frames = [.frame("error", APIError(wrapping: error).json()["error"] ?? .null)] }
            for frame in frames { try await socket.send(frame.text()) }
          }
        }
        group.addTask {
          try await Gateway.untilCallerIsRefused()
          await socket.close(.policyViolation, reason: "the token is no longer valid")
        }
        defer { group.cancelAll() }
        try await group.next()
      }
    }
  }

  /// It may be a proposal, so its integers have to stay as they are.
  private func parse(_ message: WebSocketMessage) throws(APIError) -> JSON {
    let malformed = APIError.invalid("the message", "is not JSON text", accepted: "{type, payload}")
    guard case .text(let text) = message else { throw malformed }
    do {
      return try JSON.parse(text, limits: JSONLimits(roundsIntegers: false))
    } catch {
      guard case .roundedInteger(let number) = error.reason else { throw malformed }
      throw .roundedInteger(number, in: "the message")
    }
  }

  private func answer(_ message: WebSocketMessage, _ follower: SwarmFollower, _ caller: Caller) async throws -> [JSON] {
    let json = try parse(message)
    let payload = json["payload"]?.objectValue == nil ? json : json["payload"] ?? json
    let name = payload["swarm_id"] ?? payload["swarmId"]
    switch json["type"] {
    case "get_metrics" where name ?? .null == .null: return await follower.metrics()
    case "get_metrics", "subscribe":
      let swarm = try await swarm(name, to: .get, by: caller)
      if json["type"] == "subscribe" { await follower.subscribe(swarm.key.name) }
      return [try await swarm.metricsUpdate()]
    case "swarm_command":
      guard name?.stringValue != nil else {
        throw APIError.invalid("swarm_id", "is missing", accepted: "a swarm's name")
      }
      let result = try await perform(payload["command"].text, payload["params"] ?? [:], on: name, by: caller)
      return [.frame("command_result", .fields(["swarm_id": name, "command": payload["command"], "result": result]))]
    default: throw APIError.invalid("type", "is not known", accepted: "subscribe, get_metrics, swarm_command")
    }
  }

  private func perform(_ command: String, _ parameters: JSON, on name: JSON?, by caller: Caller) async throws -> JSON {
    let swarm = try await swarm(name, to: command == "status" ? .get : command == "stop" ? .apply : .send, by: caller)
    switch command {
    case "status": return try await swarm.status()
    case "scout": return .array(try await swarm.scout().map(\.json))
    case "execute": return try await swarm.execute(ScoutingOrder(parameters), by: caller)
    case "propose": return try await swarm.propose(parameters.text(), by: caller).summary
    case "stop":
      let previous = try await gateway.store.get(swarm.key)
      var stopped = previous
      stopped.spec = previous.spec.with(["stopped": true])
      _ = try await gateway.replace(previous, with: stopped, by: caller)
      return ["stopped": true, "deleted": false]
    default: throw APIError.invalid("command", "is not known", accepted: "status, scout, execute, propose, stop")
    }
  }
}

/// Follows the swarms of one caller: all of them until the first subscription.
private actor SwarmFollower {
  private let routes: SwarmRoutes
  private let caller: Caller
  /// With the number of the last event that was seen; `nil` before the first look.
  private var positions: [(swarm: LocalSwarm, number: UInt64)]?
  private var subscriptions: Set<String> = []

  init(routes: SwarmRoutes, caller: Caller) { (self.routes, self.caller) = (routes, caller) }

  func subscribe(_ name: String) { subscriptions.insert(name) }

  func metrics() async -> [JSON] {
    var frames: [JSON] = []
    for swarm in swarms where isWanted(swarm) { frames += (try? await swarm.metricsUpdate()).map { [$0] } ?? [] }
    return frames
  }

  /// What has happened since the last call.
  func news() async -> [JSON] {
    let (swarms, before) = (swarms, positions)
    var (frames, after) = ([JSON](), [(swarm: LocalSwarm, number: UInt64)]())
    for (swarm, _) in before ?? [] where isWanted(swarm) && !swarms.contains(where: { $0 === swarm }) {
      let now = UInt64(clamping: Timestamp.now().milliseconds)
      frames.append(swarm.event("SwarmStopped", "stopped", at: now, ["shutdown_time": .count(now / 1000)]))
    }
    for swarm in swarms {
      let known = before?.first { $0.swarm === swarm }?.number
      guard let state = try? await swarm.newest().state else {
        if known != nil || before == nil { after.append((swarm, known ?? 0)) }
        continue
      }
      after.append((swarm, max(known ?? 0, state.events.last?.number ?? 0)))
      guard before != nil, isWanted(swarm), after.last?.number != known else { continue }
      if known == nil {
        let data: JSON = ["agent_count": .count(state.charter.voters.count), "config": state.charter.json]
        frames.append(swarm.event("AgentSpawned", "spawned", at: UInt64(clamping: Timestamp.now().milliseconds), data))
      }
      frames += state.events.filter { $0.number > known ?? 0 }.flatMap { swarm.frames(for: $0, in: state) }
      if let metrics = try? await swarm.metricsUpdate() { frames.append(metrics) }
    }
    positions = after
    return frames
  }

  private var swarms: [LocalSwarm] {
    routes.swarms.all(of: caller.user)
      .filter { !$0.isSuspended && routes.gateway.allows(.logs, kind: V1.Swarm.kind, name: $0.key.name, by: caller) }
      .sorted { $0.key.name < $1.key.name }
  }

  private func isWanted(_ swarm: LocalSwarm) -> Bool { subscriptions.isEmpty || subscriptions.contains(swarm.key.name) }
}

extension LocalSwarm {
  fileprivate func metricsUpdate() async throws -> JSON {
    let state = try await newest().state
    func share(_ part: Double, of whole: some BinaryInteger) -> JSON { .number(whole == 0 ? 0 : part / Double(whole)) }
    let scores = state.discoveries.map { Double($0["score"].whole) }
    return .frame(
      "metrics_update",
      [
        "swarm_id": .string(key.name), "active_agents": .count(state.charter.voters.count),
        "tasks_completed": .count(state.totals["tasksDone", default: 0]),
        "consensus_rate": share(Double(state.totals["approved", default: 0]), of: state.totals["decided", default: 0]),
        "uptime_seconds": .count((ContinuousClock.now - startedAt).components.seconds),
        "inference_calls_per_minute": 0, "average_confidence": share(scores.reduce(0, +), of: 100 * scores.count),
      ])
  }

  /// - Parameter mark: tells it from the other events of this swarm, so that it has one id on all connections.
  fileprivate nonisolated func event(_ type: String, _ mark: String, at time: UInt64, _ data: JSON) -> JSON {
    var bytes = Array(Digest.sha256(Array("\(folder.path) \(mark)".utf8)).prefix(16))
    // A UUID of version 8 (RFC 9562).
    (bytes[6], bytes[8]) = (bytes[6] & 0x0F | 0x80, bytes[8] & 0x3F | 0x80)
    let id = [0..<4, 4..<6, 6..<8, 8..<10, 10..<16].map { Hex.encode(Array(bytes[$0])) }.joined(separator: "-")
    return .frame(
      "swarm_event",
      [
        "id": .string(id), "timestamp": .count(time / 1000), "event_type": .string(type), "agent_id": .null,
        "data": data.with(["swarm_id": .string(key.name)]),
      ])
  }

  fileprivate nonisolated func frames(for entry: SwarmEvent, in state: SwarmState) -> [JSON] {
    guard let initiative = try? state.initiative(entry.initiative) else { return [] }
    let id = JSON.string("\(initiative.id)")
    func event(_ type: String, _ data: JSON) -> JSON { self.event(type, "\(entry.number)", at: entry.time, data) }
    var update: JSON {
      .frame(
        "consensus_update",
        [
          "swarm_id": .string(key.name), "proposal_id": id, "event": .string(entry.kind), "text": .string(entry.text),
          "phase": .string(initiative.phase.rawValue), "vote_summary": initiative.voteSummary,
        ])
    }
    switch entry.kind {
    case "proposed":
      let fields = initiative.proposal.fields
      let changesSwarm = ["member", "voters", "validators", "rules"].contains { fields[$0] != nil }
      let type =
        changesSwarm ? "SwarmConfiguration" : fields["tasks"] != nil ? "TaskExecution" : "PublicGoodsInitiative"
      let data: JSON = [
        "task_id": id, "task_type": .string(type), "categories": .array(fields["category"].map { [$0] } ?? []),
        "title": .string(initiative.proposal.title),
      ]
      return [event("ProposalCreated", data)]
    case "voted", "validated", "withdrawn", "executed", "failed": return [update]
    case "approved", "rejected", "expired":
      let data: JSON = [
        "proposal_id": id, "decision": ["approved": "Approved", "rejected": "Rejected"][entry.kind] ?? "Timeout",
        "execution_approved": .bool(entry.kind == "approved"), "vote_summary": initiative.voteSummary,
      ]
      return [event("ConsensusReached", data), update]
    case "task done":
      let task = initiative.tasks.first { $0.state == .done && entry.text.hasPrefix($0.doneEventPrefix) }
      let approval = state.events.last { $0.initiative == initiative.id && $0.kind == "approved" }
      let data: JSON = [
        "task_id": id, "agent_id": task?.holders.last.map { .string($0) } ?? .null, "confidence": .null,
        "execution_time_ms": approval.map { .count(entry.time - min($0.time, entry.time)) } ?? .null,
      ]
      return [event("TaskExecuted", data)]
    default: return []
    }
  }
}

extension Initiative {
  /// In stakes, even where their square roots decide.
  fileprivate var voteSummary: JSON {
    let choices = Dictionary(votes.map { ($0.name, $0.choice) }) { _, last in last }
    func heads(_ choice: Choice) -> JSON { .count(choices.values.count { $0 == choice }) }
    func stake(_ counts: (Choice?) -> Bool) -> UInt64 {
      electorate.reduce(0) { $0 + (counts(choices[$1.name]) ? $1.stake : 0) }
    }
    let (cast, total) = (stake { $0 != nil }, stake { _ in true })
    return [
      "total_votes": .count(choices.count), "approve_votes": heads(.approve), "reject_votes": heads(.reject),
      "abstain_votes": heads(.abstain), "total_stake": .count(cast), "approve_stake": .count(stake { $0 == .approve }),
      "reject_stake": .count(stake { $0 == .reject }),
      "participation_rate": .number(Double(cast) / Double(max(1, total))),
    ]
  }
}

extension JSON {
  fileprivate static func frame(_ type: String, _ payload: JSON) -> JSON {
    ["type": .string(type), "payload": payload]
  }
}
