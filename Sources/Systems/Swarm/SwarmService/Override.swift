import Gateway
import Governance
import HTTP
import HTTPServer
import JSON
import Model
import SwarmSchema

/// The way out when a swarm cannot decide: for a while, one administrator needs no approval from it.
extension LocalSwarm {
  var activeOverride: V1.SwarmOverride? { override.flatMap { $0.until > .now() ? $0 : nil } }

  func isOverridden(by account: String) -> Bool { activeOverride?.account.isExactly(account) == true }

  fileprivate func beginOverride(by account: String, reason: String, for time: Duration) async throws
    -> V1.SwarmOverride
  {
    if let other = activeOverride, !other.account.isExactly(account) {
      throw APIError(.conflict, "\(other.account) is overriding swarm \(key.name) until \(other.until); end that first")
    }
    let begun = V1.SwarmOverride(account: account, reason: reason, since: .now(), until: .now() + time)
    override = begun
    logger.warning("approvals are overridden", ["account": .string(account), "until": .string("\(begun.until)")])
    await publishStatus()
    wakeups.wake()
    return begun
  }

  fileprivate func endOverride() async throws -> V1.SwarmOverride {
    guard var ended = activeOverride else { throw APIError(.notFound, "swarm \(key.name) is not overridden") }
    ended.until = .now()
    ended.recorded = nil
    override = ended
    await publishStatus()
    wakeups.wake()
    return ended
  }

  /// The voters on other nodes learn of it as soon as there is a quorum.
  func startRecordingOverride(through member: View) {
    let pending = override.flatMap { $0.recorded == true ? nil : $0 }
    run("recording the override", if: pending != nil) {
      guard let pending else { return }
      if member.state.version >= 2 {
        let text = "\(pending.account) from \(pending.since) until \(pending.until): \(pending.reason)"
        try await self.submit(.override, ["text": .string(text)], through: member)
      }
      await self.noteRecorded(pending)
    }
  }

  private func noteRecorded(_ recorded: V1.SwarmOverride) {
    if override == recorded { override?.recorded = true }
  }
}

extension SwarmRoutes {
  private static let secondsRange: ClosedRange<Int64> = 1...14_400

  var overriding: [Route] {
    [
      Route(.post, "/v1/swarms/{name}/override") { request, context in
        let caller = try context.caller()
        try caller.requireAdministrator()
        var reader = try FieldReader(await request.document(), path: "")
        let reason = try reader.string("reason")
        let seconds = try reader.optionalInteger("seconds") ?? 900
        try reader.refuseUnknown()
        guard reason.utf8.count <= 250, !reason.allSatisfy(\.isWhitespace) else {
          throw APIError.invalid("reason", "is empty or too long", accepted: "up to 250 bytes")
        }
        guard Self.secondsRange.contains(seconds) else {
          throw APIError.invalid("seconds", "is \(seconds)", accepted: "1 to 14400, which is four hours")
        }
        let swarm = try await find(request, context)
        let begun = try await swarm.beginOverride(by: caller.account, reason: reason, for: .seconds(seconds))
        auditLog.record("OVERRIDE_BEGUN", "\(caller.account), until \(begun.until): \(reason)", of: swarm.key)
        return .json(begun.json)
      },
      Route(.delete, "/v1/swarms/{name}/override") { request, context in
        let caller = try context.caller()
        try caller.requireAdministrator()
        let swarm = try await find(request, context)
        let ended = try await swarm.endOverride()
        auditLog.record("OVERRIDE_ENDED", caller.account, of: swarm.key)
        return .json(ended.json)
      },
    ]
  }
}

extension AuditLog {
  func record(_ event: String, _ detail: String, of swarm: ResourceKey) {
    record(
      WorkloadEntry(time: .now(), user: swarm.owner, kind: "swarm", name: swarm.name, event: event, detail: detail))
  }
}

extension GuardedChange {
  /// Such as `delete cell shop`.
  var targets: [String] {
    switch self {
    case .apply(let resources): resources.map { "apply \($0.key.label)" }
    case .delete(let key): ["delete \(key.label)"]
    case .purge(let key): ["purge \(key.label)"]
    case .access(let key): ["access \(key.label)"]
    }
  }
}
