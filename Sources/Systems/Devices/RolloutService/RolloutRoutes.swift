import Artifacts
import DevicesSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Store

struct RolloutRoutes: Sendable {
  let gateway: Gateway
  let runner: RolloutRunner
  let artifacts: ArtifactStore

  var all: [Route] {
    [
      Route(.post, "/v1/firmware-artifacts", upload),
      Route(.get, "/v1/rollouts/{name}/devices", devices),
      Route(.post, "/v1/rollouts/{name}/control", control),
    ]
  }

  @Sendable private func upload(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let type = "application/octet-stream"
    guard request.headers["content-type"]?.lowercased().hasPrefix(type) == true else {
      throw APIError(.unsupportedMediaType, "Content-Type is not \(type)", field: "Content-Type", accepted: type)
    }
    do {
      return .json(try await artifacts.store(request.body, owner: try context.caller().user).json, status: .created)
    } catch let error as ArtifactError {
      if case .incomplete = error { throw APIError.invalid("body", "is empty", accepted: "the bytes of a firmware") }
      throw APIError(artifact: error)
    }
  }

  @Sendable private func devices(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: V1.Rollout.kind, context)
    try request.checkQuery(["state", "offset", "limit"])
    try request.requireAccept("application/json")
    let wanted = request.query("state").first
    let states = Member.State.allCases.map(\.rawValue) + ["Failed"]
    if let wanted, !states.contains(wanted) {
      throw APIError.invalid("state", "is \"\(wanted.prefix(80))\"", accepted: states.joined(separator: ", "))
    }
    let offset = Int(try request.queryInteger("offset", 0...1_000_000) ?? 0)
    let limit = Int(try request.queryInteger("limit", 1...10_000) ?? 500)
    let members = await runner.members(of: try await gateway.store.get(key)).filter {
      wanted == nil || wanted == $0.state.rawValue || wanted == "Failed" && $0.failure != nil
    }
    let items = members.dropFirst(offset).prefix(limit).map { member -> JSON in
      let transfer = member.holdsSlot ? runner.courier.progress(of: .device(member.name, of: key.owner)) : nil
      return JSON.object([:]).with([
        "name": .string(member.name), "state": .string(member.state.rawValue), "failed": .bool(member.failure != nil),
        "message": .string(member.message), "since": .string(member.since.description),
        "stage": member.stage.map { .integer(Int64($0 + 1)) },
        "from": member.fromVersion.isEmpty ? .none : .string(member.fromVersion),
        "sent": transfer.map { .integer(Int64($0.sent)) }, "size": transfer.map { .integer(Int64($0.size)) },
      ])
    }
    return try .json(text: JSON.object(["items": .array(items), "total": .integer(Int64(members.count))]).bytes())
  }

  @Sendable private func control(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: V1.Rollout.kind, context)
    try request.checkQuery([])
    try request.requireAccept("application/json")
    var reader = try FieldReader(try await request.document(), path: "")
    let action = try reader.string("action")
    try reader.refuseUnknown()
    guard ["pause", "resume", "abort"].contains(action) else {
      throw APIError.invalid("action", "is \"\(action.prefix(80))\"", accepted: "pause, resume, abort")
    }
    // Its status may change between reading and writing.
    for _ in 0..<20 {
      var rollout = try await gateway.store.get(V1.Rollout.self, key)
      if action != "abort", rollout.spec.aborted || rollout.phase?.hasPrefix("Withdraw") == true {
        throw APIError(.failedPrecondition, "rollout \(key.name) is withdrawn; start another one")
      }
      rollout.spec[action == "abort" ? .aborted : .paused] = action == "resume" ? .none : true
      do {
        return .resource(
          try await gateway.declare(rollout.untyped, expected: rollout.metadata.revision, isControl: true))
      } catch StoreError.conflict { continue }
    }
    throw APIError(.conflict, "rollout \(key.name) keeps changing")
  }
}
