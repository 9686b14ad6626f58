import Model
import NodeAPI
import Synchronization

/// Forks, checkpoints and rollbacks. Each is a copy of a sandbox, so files, processes and the record go together.
extension Agent {
  static let checkpointsMax = 32
  private static let seqsPerRollback: Int64 = 1_000_000_000

  /// - Parameter name: `nil`: the last one.
  package func checkpoint(named name: String?) throws(APIError) -> Kept.Copy {
    guard let found = record.checkpoints.last(where: { $0.name == name ?? $0.name }) else {
      let known =
        record.checkpoints.isEmpty
        ? "aether agent checkpoint takes one" : "it has " + record.checkpoints.map(\.name).joined(separator: ", ")
      throw APIError(
        .notFound, "agent \(key.name) has no checkpoint\(name.map { " " + $0.prefix(80) } ?? ""); \(known)")
    }
    return found
  }

  /// - Parameter keep: stores the copy; if that fails, it is deleted.
  private func copy(_ source: Kept.Copy?, as id: String = Templates.newID(), _ keep: (Kept.Copy) throws -> Void)
    async throws
  {
    guard let source else {
      throw APIError(.failedPrecondition, "agent \(key.name) has not run yet; aether agent start creates its sandbox")
    }
    try await host.discarding(id) {
      try await host.copy(source.id, to: id)
      try keep(Kept.Copy(id: id, boot: source.boot, takenAt: Timestamp.now().milliseconds, diskBytes: source.diskBytes))
    }
  }

  /// - Returns: a sandbox for another agent.
  package func fork(_ checkpoint: String?) async throws -> (Kept.Copy, Kept.Lineage) {
    let id = Templates.newID()
    let made = Mutex(Kept.Copy())
    try await perform(.copy) { agent in
      try await agent.copy(checkpoint == nil ? agent.record.sandbox : agent.checkpoint(named: checkpoint), as: id) {
        copy in made.withLock { $0 = copy }
      }
    }
    return (made.withLock { $0 }, record.lineage ?? .init())
  }

  /// Replaces one of that name.
  package func takeCheckpoint(_ name: String) async throws {
    try await perform(.copy) { agent in
      try AgentKind.refuseCopies(of: agent.resource, "take a checkpoint")
      guard agent.record.checkpoints.count(where: { $0.name != name }) < Self.checkpointsMax else {
        throw APIError(
          .failedPrecondition,
          "an agent has up to \(Self.checkpointsMax) checkpoints; delete one, or use its name again")
      }
      try await agent.copy(agent.record.sandbox) { copy in
        try agent.save { record in
          record.discard(checkpoint: name)
          var named = copy
          named.name = name
          record.checkpoints.append(named)
        }
      }
      agent.journal.add("checkpoint \(name) taken")
      try await agent.removeDiscarded()
    }
  }

  package func deleteCheckpoint(_ name: String) async throws {
    try await perform(.copy) { agent in
      _ = try agent.checkpoint(named: name)
      try agent.save { $0.discard(checkpoint: name) }
      try await agent.removeDiscarded()
    }
  }

  /// One write of the record exchanges the sandboxes. The checkpoint stays.
  func rollBack(to name: String) async throws {
    try await perform(.rollBack) { agent in
      try AgentKind.refuseCopies(of: agent.resource, "roll back")
      try await agent.copy(agent.checkpoint(named: name)) { copy in
        try agent.save { record in
          record.discarded += record.sandbox.map { [$0.id] } ?? []
          record.sandbox = copy
          record.lineage?.seqFloor += Self.seqsPerRollback
        }
      }
      agent.closeSessions(.rolledBack)
      await agent.disconnect(.rolledBack)
      (agent.facts.configuration, agent.facts.fault) = ("", nil)
      agent.journal.add("rolled back to checkpoint \(name)")
      try await agent.removeDiscarded()
    }
  }

  private func removeDiscarded() async throws {
    for id in record.discarded { try await host.remove(id) }
    record.discarded = []
  }
}

extension Kept.Agent {
  var sandboxes: [String] { ((sandbox.map { [$0] } ?? []) + checkpoints).map(\.id) }

  fileprivate mutating func discard(checkpoint name: String) {
    discarded += checkpoints.filter { $0.name == name }.map(\.id)
    checkpoints.removeAll { $0.name == name }
  }
}
