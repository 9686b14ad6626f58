import AgentsSchema
import Gateway
import Model
import NodeAPI
import System

/// Deletes the sandboxes and the folder of an agent, checks that they are gone, and writes that into the audit log.
struct AgentEraser {
  let context: AgentContext
  let recordFile: RecordFile
  let location: SandboxLocation

  /// Permanently deletes the agent's data, and closes its record and its log. Throws if anything remains.
  ///
  /// - Returns: The ids of the sandboxes that were deleted.
  func erase(isolation: isolated (any Actor)? = #isolation) async throws -> [String] {
    let host = location.host
    let isRemote = location.isRemote
    let record = recordFile.record
    let ids = isRemote ? [SandboxLocation.remoteID(context.uid)] : record.sandboxes + record.discarded
    for id in ids { try await host.remove(id) }
    let paths = (isRemote ? [] : ids.map(location.localHost.folder)) + [context.folder]
    for id in ids where (try? await context.fleet.node.status(cell: id)) != nil {
      throw APIError(.internal, "sandbox \(id) still runs")
    }
    recordFile.close()
    context.journal.close()
    try Files.removeTree(context.folder)
    for path in paths {
      let parent = String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)])
      try Files.sync(directory: parent)
      if Files.exists(path) { throw APIError(.internal, "\(path) is still there") }
    }
    audit(erased: paths, includingPod: isRemote)
    return ids
  }

  private func audit(erased paths: [String], includingPod: Bool) {
    let detail: String
    if recordFile.readFailure == nil {
      let pod = includingPod ? "its pod and its volume claim, " : ""
      detail = "no processes; gone: " + pod + paths.joined(separator: " ")
    } else {
      detail = "its sandboxes are unknown, and are deleted at the daemon's next start"
    }
    let key = context.key
    context.fleet.audit.record(
      .init(time: .now(), user: key.owner, kind: V1.Agent.kind, name: key.name, event: "erased", detail: detail))
  }
}
