import Bytes
import Crypto
import JSON
import Model

/// The end of a command.
struct Outcome: Sendable, Error {
  enum Status: String, Sendable {
    case ack = "ACK"
    case nak = "NAK"
    case error = "ERROR"
  }

  var status: Status
  var reason: String?
  var data: JSON

  static func ack(_ data: JSON) -> Outcome { Outcome(status: .ack, reason: nil, data: data) }
  static func nak(_ reason: String, _ data: JSON = [:]) -> Outcome { Outcome(status: .nak, reason: reason, data: data) }
  static func error(_ reason: String, _ data: JSON = [:]) -> Outcome {
    Outcome(status: .error, reason: reason, data: data)
  }
  static func error(_ error: APIError) -> Outcome { .error(error.reason, ["message": .string(error.message)]) }
  static func invalid(_ message: String) -> Outcome { .nak("invalid_payload", ["reason": .string(message)]) }

  static let sent = ack(["status": "sent"])
  static let late = error("deadline_exceeded")
}

/// A command with its ids and its deadline. What a client leaves out is added.
struct CommandEnvelope: Sendable {
  private static let names: Set<String> = [
    "version", "command_id", "correlation_id", "idempotency_key", "issued_at", "deadline_ms", "actor", "target",
    "command_type", "payload", "tenant_id",
  ]
  private static let payloadBytesMax = 64_000
  private static let deadlineRange: ClosedRange<Int64> = 1...7 * 86_400_000
  /// By how much the client's clock may be behind, in milliseconds.
  private static let clockTolerance: Int64 = 60_000

  /// As a device server gets it.
  let json: JSON
  let deadline: Timestamp

  init(json: JSON, deadline: Timestamp) {
    self.json = json
    self.deadline = deadline
  }

  init(_ event: String, _ message: JSON, user: String, now: Timestamp) throws(Outcome) {
    func text(_ name: String, or other: @autoclosure () -> String) throws(Outcome) -> JSON {
      guard let given = message[name], !given.isNull else { return .string(other()) }
      guard (1...256).contains(given.stringValue?.utf8.count ?? 0) else {
        throw .error(given == "" ? "missing_\(name)" : "invalid_\(name)")
      }
      return given
    }
    let loose = message.objectValue?.members.filter { !Self.names.contains($0.name) } ?? []
    let payload =
      message["payload"]?.objectValue.map { JSON.object($0).inSnakeCase() } ?? .object(.init(uniqueMembers: loose))
    let target: JSON = message["target"]?.objectValue.map { .object($0) } ?? [:]
    guard payload.bytes().count + target.bytes().count <= Self.payloadBytesMax + 2 else {
      throw .error("payload_too_large")
    }
    guard let time = message["deadline_ms"].map(\.looseInteger) ?? 30_000, Self.deadlineRange.contains(time) else {
      throw .error("invalid_deadline")
    }
    let issued = max(0, min(message["issued_at"]?.looseInteger ?? .max, now.milliseconds))
    deadline = Timestamp(milliseconds: min(now.milliseconds, issued + Self.clockTolerance) + time)
    json = [
      "version": 1, "command_id": try text("command_id", or: makeID("cmd_")),
      "correlation_id": try text("correlation_id", or: makeID("corr_")),
      "idempotency_key": try text("idempotency_key", or: makeID("idem_")), "issued_at": .integer(issued),
      "deadline_ms": .integer(time), "actor": ["role": "operator", "user": .string(user)], "target": target,
      "command_type": try text("command_type", or: event), "payload": payload,
      "tenant_id": try text("tenant_id", or: "default"),
    ]
  }

  var payload: JSON { json["payload"] ?? [:] }

  private func identified(_ outcome: Outcome) -> JSON {
    json.members("version", "command_id", "correlation_id", "idempotency_key", "command_type", "tenant_id").with([
      "outcome": .string(outcome.status.rawValue), "timestamp": .integer(Timestamp.now().milliseconds),
      "reason": outcome.reason.map { .string($0) }, "data": outcome.data,
    ])
  }

  func reply(_ outcome: Outcome) -> Reply {
    var inner = outcome
    if let reason = outcome.reason { inner.data = outcome.data.with(["reason": .string(reason)]) }
    let response: JSON = [
      "status": .string(outcome.status.rawValue), "result": outcome.data, "outcome": identified(inner),
    ]
    return Reply(response.with(["reason": outcome.reason.map { .string($0) }]), isOK: outcome.status != .error)
  }

  /// The payload of `command_outcome`.
  func event(_ outcome: Outcome) -> JSON { identified(outcome).with(["status": .string(outcome.status.rawValue)]) }
}

func makeID(_ prefix: String) -> String { prefix + Hex.encode(Secret.random(8).exposed()) }

extension JSON {
  /// A whole number, also as text.
  var looseInteger: Int64? { integerValue ?? stringValue.flatMap { Int64($0) } }

  /// The first of these members that has a value.
  func first(_ names: String...) -> JSON? { names.lazy.compactMap { self[$0] }.first { !$0.isNull && $0 != "" } }

  /// With the names of its members in snake case; those of nested objects only if `isDeep`.
  func inSnakeCase(isDeep: Bool = false) -> JSON {
    renamed(isDeep) { name in name.map { $0.isUppercase && $0.isASCII ? "_" + $0.lowercased() : String($0) }.joined() }
  }

  func inCamelCase(isDeep: Bool = false) -> JSON {
    renamed(isDeep) { name in
      name.split(separator: "_").enumerated().map { $0 == 0 ? String($1) : $1.prefix(1).uppercased() + $1.dropFirst() }
        .joined()
    }
  }

  /// Members without a value are left out, and of two with one name the first stays.
  private func renamed(_ isDeep: Bool, _ rename: (String) -> String) -> JSON {
    switch self {
    case .array(let items): return .array(items.map { $0.renamed(isDeep, rename) })
    case .object(let object):
      var seen: Set<String> = []
      let members = object.members.filter { !$0.value.isNull }.compactMap { member -> JSONObject.Member? in
        let name = rename(member.name)
        return seen.insert(name).inserted
          ? .init(name, isDeep ? member.value.renamed(true, rename) : member.value) : nil
      }
      return .object(JSONObject(uniqueMembers: members))
    default: return self
    }
  }

  /// With the members of another object, which win.
  func merged(_ other: JSON) -> JSON {
    let added = other.objectValue?.members ?? []
    let names = Set(added.map(\.name))
    return .object(JSONObject(uniqueMembers: (objectValue?.members ?? []).filter { !names.contains($0.name) } + added))
  }
}
