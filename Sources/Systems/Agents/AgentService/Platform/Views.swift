import CommonSchema
import DataItems
import HTTP
import HTTPServer
import JSON
import Model

/// Aura Swarm's bodies.
enum PlatformBody {
  private static let bytesMax = 1 << 20

  static func read(_ request: HTTPRequest) async throws -> JSON {
    let type = request.headers["content-type"]?.prefix { $0 != ";" && $0 != " " }.lowercased() ?? ""
    // The second is what `curl -d` says.
    guard ["application/json", "application/x-www-form-urlencoded"].contains(type) || type.hasSuffix("+json") else {
      throw APIError(.unsupportedMediaType, "Content-Type must be application/json")
    }
    do {
      return try JSON.parse(Array(await request.body.collect(upTo: bytesMax).trimmingPrefix([0xef, 0xbb, 0xbf])))
    } catch let error as JSONError {
      throw APIError(.invalid, "the body is not JSON: \(error)")
    } catch HTTPStreamError.contentTooLarge {
      throw APIError(.tooLarge, "the body has more than \(bytesMax) bytes")
    }
  }

  /// Status 422.
  static func misshapen(_ field: String, _ accepted: String) -> APIError {
    APIError(.failedPrecondition, "\(field) must be \(accepted)", field: field)
  }

  /// The name and Aether's specification for a new agent. Unknown fields are ignored.
  static func creation(_ body: JSON, runtimeImage: String?) throws -> (name: String, spec: JSON) {
    guard let name = body["name"]?.stringValue else { throw misshapen("name", "a string") }
    let given =
      body["spec"].flatMap { $0.isNull ? .none : $0 } ?? [
        "cpu_millicores": 500, "memory_mb": 512, "runtime_version": "latest",
      ]
    let sizes = [("cpu_millicores", AgentSpec.millicores), ("memory_mb", AgentSpec.memoryMebibytes)]
    for (field, _) in sizes {
      guard case .integer(0...Int64(UInt32.max)) = given[field] else {
        throw misshapen("spec." + field, "an unsigned integer of 32 bits")
      }
    }
    guard let version = given["runtime_version"]?.stringValue else {
      throw misshapen("spec.runtime_version", "a string")
    }
    let isolation: JSON? = ["container": "cell", "micro_v_m": "machine", "microvm": "machine"][given["isolation"].text]
    guard isolation != nil || given["isolation"]?.isNull != false else {
      throw misshapen("spec.isolation", "container, micro_v_m or null")
    }

    if let problem = PlatformName.problem(name) { throw APIError.invalid("name", problem) }
    for (field, range) in sizes where !range.contains(given[field].whole) {
      throw APIError.invalid(
        "spec." + field, "is \(given[field].whole)", accepted: "\(range.lowerBound) to \(range.upperBound)")
    }
    guard version.utf8.count <= 128 else {
      throw APIError.invalid("spec.runtime_version", "is too long", accepted: "up to 128 bytes")
    }
    return (
      name,
      JSON.null.with([
        "cpu": .string("\(given["cpu_millicores"].whole)m"), "memory": .string("\(given["memory_mb"].whole)Mi"),
        "isolation": isolation,
        "runtimeVersion": .string(version), "image": runtimeImage.map { .string("\($0):\(version)") },
        "speaks": runtimeImage.map { _ in "websocket" },
      ])
    )
  }

  /// A record as the API shows it.
  static func view(_ record: JSON) -> JSON {
    .object(
      JSONObject(uniqueMembers: record.objectValue?.members.filter { $0.name != "user_id" && !$0.value.isNull } ?? []))
  }

  /// The view, or for `Accept: application/cbor` the record's bytes.
  static func response(_ record: JSON, to request: HTTPRequest) -> HTTPResponse {
    request.headers["accept"] == "application/cbor"
      ? HTTPResponse(contentType: "application/cbor", CBOR.encode(record: record)) : .json(view(record))
  }
}

extension PlatformBody {
  /// Returns the state of an agent. For an agent of another node, it is the state that the node has last reported.
  static func state(of agent: isolated Agent) -> AgentState {
    if agent.isHere { return agent.lifecycle.state }
    let phase = agent.resource.phase
    return AgentState(rawValue: phase?.lowercased() ?? "") ?? (phase == "Unknown" ? .error : .provisioning)
  }

  /// Returns Aura Swarm's record of an agent.
  static func record(of agent: isolated Agent) -> JSON {
    let state = state(of: agent)
    let resource = agent.resource
    let spec = agent.spec
    let createdAt = resource.metadata.createdAt
    let updatedAt = max(createdAt, Timestamp(milliseconds: agent.record.changedAt), agent.lastReportAt ?? createdAt)
    let fields: JSON = [
      "agent_id": .string(agent.id), "user_id": .string(agent.context.userID),
      "name": .string(PlatformName.of(resource)), "status": .string(state.rawValue),
      "spec": [
        "cpu_millicores": .integer(spec.size.millicores), "memory_mb": .integer(spec.size.memoryBytes >> 20),
        "runtime_version": spec.fields[.runtimeVersion] ?? "latest",
        "isolation": ["cell": "container", "machine": "micro_v_m"][spec.fields.isolation.rawValue] ?? .null,
      ],
      "created_at": createdAt.platformText, "updated_at": updatedAt.platformText,
      "last_heartbeat_at": agent.lastReportAt?.platformText ?? .null,
    ]
    let message = agent.isHere ? agent.lifecycle.message(agent.observed) : resource.status.message ?? ""
    return state == .error ? fields.with(["error_message": .string(message)]) : fields
  }

  /// Returns Aura Swarm's status of an agent on this node.
  static func status(of agent: isolated Agent, millicores: Int64) async -> JSON {
    let memory = await agent.context.fleet.usage(of: agent.uid, in: nil)?.memoryBytes ?? 0
    let cpuPercent = agent.observed.isUp ? Double(millicores) / 10 : 0
    return view([
      "status": .string(agent.lifecycle.state.rawValue),
      "uptime_seconds": .integer(agent.upSince.map { max(0, (.now() - $0).components.seconds) } ?? 0),
      "active_sessions": .integer(Int64(agent.currentSessions().values.count(where: \.isActive))),
      "last_heartbeat_at": agent.lastReportAt?.platformText ?? .null,
      "resource_usage": ["cpu_percent": .number(cpuPercent), "memory_mb": .integer(Int64(memory >> 20))],
    ])
  }
}
