import Bytes
import Crypto
import Gateway
import Governance
import HTTP
import HTTPServer
import JSON
import Model
import SwarmFormats
import SwarmSchema
import SwarmService

/// The routes of Aether Swarm's dashboard (docs/reference/aether-swarm.md).
extension SwarmRoutes {
  var aetherSwarm: [Route] { [Route(.post, "/api/swarm/execute", execute), Route(.get, "/api/ws", events)] }

  /// - Parameter name: `nil`: the caller's only swarm, or the only one with sources.
  func swarm(_ name: JSON?, to action: AccessAction, by caller: Caller) async throws -> LocalSwarm {
    var all = try await gateway.store.list(kind: V1.Swarm.kind, owner: caller.user).items.compactMap(
      Typed<V1.Swarm>.init)
    all.removeAll { !gateway.allows(.get, kind: V1.Swarm.kind, name: $0.metadata.name, by: caller) }
    let names = all.map(\.metadata.name).joined(separator: ", ")
    guard !all.isEmpty else { throw APIError(.notFound, "there is no swarm; aether swarm init founds one") }
    if let name, !name.isNull {
      all.removeAll { .string($0.metadata.name) != name }
      guard !all.isEmpty else {
        throw APIError(.notFound, "swarm_id is \(name.text().prefix(80)); accepted: \(names)", field: "swarm_id")
      }
    }
    if all.count > 1 { all.removeAll { Source.all(of: $0).isEmpty } }
    guard all.count == 1 else { throw APIError.invalid("swarm_id", "is missing", accepted: names) }
    try gateway.authorize(action, kind: V1.Swarm.kind, name: all[0].metadata.name, by: caller)
    return try await swarms.running(all[0].untyped)
  }

  @Sendable private func execute(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    do {
      try request.checkQuery(["swarm_id"])
      let (body, caller) = (try await request.document(), try context.caller())
      guard ![.null, ""].contains(body["task"] ?? .null) else {
        return .json(["error": "Task is required"], status: .badRequest)
      }
      let order = try ScoutingOrder(body)
      let name = body["swarm_id"] ?? body["swarmId"] ?? request.query("swarm_id").first.map { .string($0) }
      return .json(try await swarm(name, to: .send, by: caller).execute(order, by: caller))
    } catch let error as APIError {
      return .json(
        ["success": false, "error": .string(error.message)], status: HTTPStatus(min(error.code.httpStatus, 500)))
    }
  }
}

/// What `execute` is asked for.
struct ScoutingOrder: Sendable {
  let task: String
  /// Empty: all.
  let categories: [String]

  init(_ json: JSON) throws(APIError) {
    var reader = try FieldReader(json, path: "")
    (task, categories) = (try reader.string("task"), try reader.stringArray("categories"))
    guard (1...16384).contains(task.utf8.count) else {
      throw .invalid("task", "has \(task.utf8.count) bytes", accepted: "1 to 16384")
    }
    guard categories.count <= 32, categories.allSatisfy({ (1...63).contains($0.utf8.count) }) else {
      throw .invalid("categories", "is not a list of categories", accepted: "up to 32, each of 1 to 63 bytes")
    }
  }
}

extension LocalSwarm {
  private static let verifiedMax = 10
  private static let proposedMax = 3

  /// Scouts, verifies the best discoveries, and proposes the best that pass.
  nonisolated func execute(_ order: ScoutingOrder, by caller: Caller) async throws -> JSON {
    func milliseconds(_ duration: Duration) -> JSON { .count(Int64(duration / .milliseconds(1))) }
    let (time, start) = (Timestamp.now().milliseconds, ContinuousClock.now)
    let readings = try await scout()
    let problems = readings.compactMap { reading in reading.problem.map { "\(reading.source.part): \($0)" } }
    guard readings.isEmpty || readings.contains(where: { $0.problem == nil || !$0.found.isEmpty }) else {
      throw APIError(.unavailable, problems.joined(separator: "; "))
    }
    var seen: Set<String> = []
    let found = readings.flatMap { reading in reading.found.map { Candidate(discovery: $0, source: reading.source) } }
      .filter { order.categories.isEmpty || order.categories.contains(where: $0.discovery.concerns) }
      .sorted { $0.discovery.score > $1.discovery.score }.filter { seen.insert($0.discovery.url).inserted }
    let scouted = ContinuousClock.now

    let checks = found.prefix(Self.verifiedMax).map { candidate in Task { await candidate.verified() } }
    var checked: [Candidate] = []
    for check in checks { checked.append(await check.value) }
    let passed = checked.filter { $0.points >= Discovery.pointsNeeded }.sorted { $0.points > $1.points }
    let verified = ContinuousClock.now

    var executed: [JSON] = []
    for candidate in passed.prefix(Self.proposedMax) {
      var result: JSON
      do {
        let initiative = try await propose(discovery: candidate.json, task: order.task, by: caller)
        let stands = initiative.phase.isOpen || initiative.phase == .executed
        result = .fields([
          "success": .bool(stands), "initiative": .count(initiative.id), "phase": .string(initiative.phase.rawValue),
          "error": stands ? .none : .string("initiative \(initiative.id) is \(initiative.phase)"),
        ])
      } catch { result = ["success": false, "error": .string(APIError(wrapping: error).message)] }
      executed.append(
        result.with([
          "discoveryId": candidate.json["id"], "title": candidate.json["title"],
          "timestamp": .count(Timestamp.now().milliseconds),
        ]))
    }
    let (end, failed) = (ContinuousClock.now, executed.count { $0["success"] == false })

    let discovery: JSON = ["completed": true, "count": .count(found.count), "duration": milliseconds(scouted - start)]
    let verification: JSON = [
      "completed": true, "totalChecked": .count(checked.count), "verified": .count(passed.count),
      "rejected": .count(checked.count - passed.count), "duration": milliseconds(verified - scouted),
    ]
    let execution: JSON = [
      "completed": true, "executed": .count(executed.count - failed), "failed": .count(failed),
      "blockchainConnected": false, "network": .null, "duration": milliseconds(end - verified),
    ]
    let cortensor: JSON = [
      "staked": ["amount": 0, "token": "COR", "tx_hash": .null, "success": false],
      "proof_of_inference": ["total_inferences": 0, "poi_validated": 0, "total_validators": 0, "hashes": []],
      "network": .null, "total_cost_cor": 0,
    ]
    return [
      "success": true, "task": .string(order.task), "taskId": .string("task_\(time)"), "status": "completed",
      "phases": ["discovery": discovery, "verification": verification, "execution": execution], "cortensor": cortensor,
      "totalTime": milliseconds(end - start),
      "discoveries": .array(checked.map { $0.json.with(["timestamp": .count(time)]) }),
      "verified": .array(passed.map(\.verdict)), "executed": .array(executed), "swarm_id": .string(key.name),
      "problems": .array((readings.isEmpty ? ["the swarm has no spec.sources"] : problems).map { .string($0) }),
    ]
  }
}

private struct Candidate: Sendable {
  let discovery: Discovery
  let source: Source
  var points = 0
  var passed: [String] = []

  private var id: JSON { .string(Hex.encode(Array(Digest.sha256(Array(discovery.url.utf8)).prefix(8)))) }
  var json: JSON { discovery.json.with(["id": id, "source": .string(source.name)]) }

  var verdict: JSON {
    [
      "discoveryId": id, "confidence": .number(Double(points) / 100), "consensusReached": true,
      "reason": .string("\(points) of 100 points: " + passed.joined(separator: ", ")), "votes": [],
    ]
  }

  func verified() async -> Candidate {
    let (points, passed) = discovery.verification(isReachable: await source.reaches(discovery))
    return Candidate(discovery: discovery, source: source, points: points, passed: passed)
  }
}
