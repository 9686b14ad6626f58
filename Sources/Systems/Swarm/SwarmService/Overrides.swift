import Gateway
import Governance
import HTTP
import HTTPServer
import JSON
import Logging
import Model
import SwarmSchema
import Synchronization

/// A swarm's override on this node. It is the way out when the swarm cannot decide: for a limited time, one
/// administrator needs no approval from it.
final class Overrides: Sendable {
  private let swarm: String
  private let client: ConsensusClient
  private let jobs: Jobs
  private let logger: Logger
  /// The last override, which may have ended.
  private let latest: Mutex<V1.SwarmOverride?>

  /// - Parameter stored: the override in the status of the Swarm resource.
  init(_ stored: V1.SwarmOverride?, swarm: String, client: ConsensusClient, jobs: Jobs, logger: Logger) {
    latest = Mutex(stored)
    self.swarm = swarm
    self.client = client
    self.jobs = jobs
    self.logger = logger
  }

  /// The override that is in force now.
  var active: V1.SwarmOverride? { last(where: \.isActive) }

  /// The override that the resource's status keeps, so that it outlasts a restart of the daemon.
  var activeOrUnrecorded: V1.SwarmOverride? { last { $0.isActive || $0.recorded != true } }

  /// Begins an override, or replaces the account's own. Must be called on the swarm's queue.
  func begin(by account: String, reason: String, for time: Duration) throws -> V1.SwarmOverride {
    if let other = active, !other.account.isExactly(account) {
      throw APIError(.conflict, "\(other.account) is overriding swarm \(swarm) until \(other.until); end that first")
    }
    let begun = V1.SwarmOverride(account: account, reason: reason, since: .now(), until: .now() + time)
    latest.withLock { $0 = begun }
    logger.warning("approvals are overridden", ["account": .string(account), "until": .string("\(begun.until)")])
    return begun
  }

  /// Ends the active override. Must be called on the swarm's queue.
  func end() throws -> V1.SwarmOverride {
    guard var ended = active else { throw APIError(.notFound, "swarm \(swarm) is not overridden") }
    ended.until = .now()
    ended.recorded = nil
    latest.withLock { [ended] in $0 = ended }
    return ended
  }

  /// Starts recording the last override in the swarm's history, so that voters on other nodes learn of it as soon as
  /// there is a quorum. Must be called on the swarm's queue.
  func startRecording(through member: MemberView) {
    let pending = last { $0.recorded != true }
    jobs.start(.overrideRecording, if: pending != nil) { [self] in
      guard let pending else { return }
      if member.state.version >= 2 {
        let text = "\(pending.account) from \(pending.since) until \(pending.until): \(pending.reason)"
        try await client.submit(.override, ["text": .string(text)], through: member)
      }
      latest.withLock { latest in
        if latest == pending { latest?.recorded = true }
      }
    }
  }

  private func last(where isIncluded: (V1.SwarmOverride) -> Bool) -> V1.SwarmOverride? {
    guard let override = latest.withLock({ $0 }), isIncluded(override) else { return nil }
    return override
  }
}

extension V1.SwarmOverride {
  fileprivate var isActive: Bool { until > .now() }
}

extension SwarmRoutes {
  private static let secondsRange: ClosedRange<Int64> = 1...14_400
  private static let defaultSeconds: Int64 = 900
  private static let reasonBytesMax = 250

  /// The routes that begin and end an override.
  var overrideRoutes: [Route] {
    [
      Route(.post, "/v1/swarms/{name}/override") { request, context in
        let caller = try context.caller()
        try caller.requireAdministrator()
        var reader = try FieldReader(await request.document(), path: "")
        let reason = try reader.string("reason")
        let seconds = try reader.optionalInteger("seconds") ?? Self.defaultSeconds
        try reader.refuseUnknown()
        guard reason.utf8.count <= Self.reasonBytesMax, !reason.allSatisfy(\.isWhitespace) else {
          throw APIError.invalid("reason", "is empty or too long", accepted: "up to \(Self.reasonBytesMax) bytes")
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
  /// Adds an event of a swarm to the audit log.
  func record(_ event: String, _ detail: String, of swarm: ResourceKey) {
    record(
      WorkloadEntry(time: .now(), user: swarm.owner, kind: "swarm", name: swarm.name, event: event, detail: detail))
  }
}

extension GuardedChange {
  /// One description for each resource that is affected, such as `delete cell shop`.
  var auditDescriptions: [String] {
    switch self {
    case .apply(let resources): resources.map { "apply \($0.key.label)" }
    case .delete(let key): ["delete \(key.label)"]
    case .purge(let key): ["purge \(key.label)"]
    case .access(let key): ["access \(key.label)"]
    }
  }
}
