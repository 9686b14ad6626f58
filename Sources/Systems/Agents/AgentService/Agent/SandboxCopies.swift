import Model
import NodeAPI

/// Makes forks and checkpoints, and rolls back to them. Each is a copy of a sandbox, so files, processes and the
/// runtime's record go together. The functions that copy or delete must run within a step.
struct SandboxCopies {
  static let checkpointsMax = 32
  /// How far the numbers in the runtime's record jump at a rollback, so that none is used twice.
  private static let seqsPerRollback: Int64 = 1_000_000_000

  let context: AgentContext
  let declaration: Declaration
  let recordFile: RecordFile
  let location: SandboxLocation

  /// Returns the checkpoint with this name, or the newest one if the name is `nil`.
  func checkpoint(named name: String?) throws(APIError) -> Kept.Copy {
    let checkpoints = recordFile.record.checkpoints
    if let found = checkpoints.last(where: { name == nil || $0.name == name }) { return found }
    let wanted = name.map { " " + $0.prefix(80) } ?? ""
    let hint =
      checkpoints.isEmpty
      ? "aether agent checkpoint takes one" : "it has " + checkpoints.map(\.name).joined(separator: ", ")
    throw APIError(.notFound, "agent \(context.key.name) has no checkpoint\(wanted); \(hint)")
  }

  /// Copies a checkpoint for another agent, or the sandbox itself if the name is `nil`.
  func fork(checkpoint name: String?, isolation: isolated (any Actor)? = #isolation) async throws -> Kept.Copy {
    let source = name == nil ? recordFile.record.sandbox : try checkpoint(named: name)
    return try await copy(source) { _ in }
  }

  /// Takes a checkpoint, which replaces an earlier one of the same name.
  func takeCheckpoint(_ name: String, isolation: isolated (any Actor)? = #isolation) async throws {
    try AgentKind.refuseCopies(of: declaration.resource, "take a checkpoint")
    guard recordFile.record.checkpoints.count(where: { $0.name != name }) < Self.checkpointsMax else {
      throw APIError(
        .failedPrecondition, "an agent has up to \(Self.checkpointsMax) checkpoints; delete one, or use its name again")
    }
    try await copy(recordFile.record.sandbox) { copy in
      var checkpoint = copy
      checkpoint.name = name
      try recordFile.save { record in
        record.discard(checkpoint: name)
        record.checkpoints.append(checkpoint)
      }
    }
    context.journal.add("checkpoint \(name) taken")
    try await removeDiscarded()
  }

  func deleteCheckpoint(_ name: String, isolation: isolated (any Actor)? = #isolation) async throws {
    _ = try checkpoint(named: name)
    try recordFile.save { $0.discard(checkpoint: name) }
    try await removeDiscarded()
  }

  /// Replaces the sandbox with a copy of a checkpoint, in one write of the record. The checkpoint stays, and the old
  /// sandbox runs until ``removeDiscarded(isolation:)``.
  func restoreCheckpoint(_ name: String, isolation: isolated (any Actor)? = #isolation) async throws {
    try AgentKind.refuseCopies(of: declaration.resource, "roll back")
    try await copy(checkpoint(named: name)) { copy in
      try recordFile.save { record in
        if let old = record.sandbox { record.discarded.append(old.id) }
        record.sandbox = copy
        record.lineage?.seqFloor += Self.seqsPerRollback
      }
    }
  }

  /// Deletes the sandboxes that the record lists as discarded.
  func removeDiscarded(isolation: isolated (any Actor)? = #isolation) async throws {
    for id in recordFile.record.discarded { try await location.host.remove(id) }
    recordFile.updateInMemory { $0.discarded = [] }
  }

  /// Copies a sandbox and calls `store` with the copy. If either fails, the copy is deleted.
  @discardableResult
  private func copy(
    _ source: Kept.Copy?, isolation: isolated (any Actor)? = #isolation, store: (Kept.Copy) throws -> Void
  ) async throws -> Kept.Copy {
    guard let source else {
      throw APIError(
        .failedPrecondition, "agent \(context.key.name) has not run yet; aether agent start creates its sandbox")
    }
    let host = location.host
    let id = Templates.newID()
    do {
      try await host.copy(source.id, to: id)
      let now = Timestamp.now().milliseconds
      let copy = Kept.Copy(id: id, boot: source.boot, takenAt: now, diskBytes: source.diskBytes)
      try store(copy)
      return copy
    } catch {
      try await host.remove(id)
      throw error
    }
  }
}

extension Kept.Agent {
  /// Moves a checkpoint to the list of sandboxes that are to be deleted.
  fileprivate mutating func discard(checkpoint name: String) {
    discarded += checkpoints.filter { $0.name == name }.map(\.id)
    checkpoints.removeAll { $0.name == name }
  }
}
