import ClusterAPI
import CommonSchema
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import Model

/// Replaces the data of a project with the copies that were saved at the end of a revision. What it replaces goes to the
/// trash.
struct DataReturn: Sendable {
  private let revision: Int64
  private let copies: [SavedData]
  private let history: RunHistory

  private var api: CallersAPI { history.api }

  init(to revision: V1.ProjectRevision, _ history: RunHistory) {
    self.revision = revision.revision
    self.history = history
    copies = (revision.data?.copies ?? []).map { SavedData(id: $0.id, kind: $0.kind, name: $0.name, node: $0.node) }
  }

  /// Throws unless all copies can be restored. It changes nothing.
  func check() async throws {
    var waiting: [SavedData] = []
    for copy in copies where try await !isInPlace(copy) { waiting.append(copy) }
    try await claim(waiting)
  }

  /// Stops the whole project, and restores the copies.
  func perform() async throws {
    guard !copies.isEmpty else { return }
    try await api.delete(api.list(V1.Cell.kind).filter { !$0.label(Names.runLabel).isEmpty })
    for wave in try await api.pods().waves { try await stop(wave) }
    for (index, copy) in copies.enumerated() {
      if try await !isInPlace(copy) {
        // Stopping and copying may take longer than a claim lasts.
        try await claim(Array(copies[index...]))
        try await restore(copy)
      }
      try await history.noteRestored(copy.id, of: revision)
      if copy.kind == SavedData.hostPathKind { _ = try await api.call("DELETE", "/v1/trash/" + copy.id, body: .none) }
      api.report("\(copy.title) restored; what it held is in the trash")
    }
  }

  /// Returns whether a volume has been restored by a daemon that could not record it any more.
  private func isInPlace(_ copy: SavedData) async throws -> Bool {
    guard copy.kind == V1.Volume.kind else { return false }
    return try await api.get(copy.kind, copy.name)?.metadata.uid == copy.id
  }

  private func claim(_ copies: [SavedData]) async throws {
    let (saver, caller) = try history.dataSaver()
    try await saver.claim(copies, for: history.members(), history.records.gateway, by: caller)
  }

  private func restore(_ copy: SavedData) async throws {
    guard copy.kind == V1.Volume.kind else {
      let (saver, caller) = try history.dataSaver()
      let attempt = history.run.record.id
      return try await saver.replaceHostPath(with: copy, attempt: attempt, history.records.gateway, by: caller)
    }
    if let present = try await api.get(copy.kind, copy.name) { try await api.delete([present]) }
    try await api.restoreFromTrash(copy.id)
  }

  /// Stops pods as a whole, so that they give up their mounts.
  private func stop(_ pods: [Pod]) async throws {
    for pod in pods {
      _ = try await api.call("POST", CallersAPI.path(V1.Pod.kind, pod.name) + "/control", body: ["action": "stop"])
    }
    for pod in pods {
      try await api.poll(pod.deadline) {
        let cells = try await api.list(V1.Cell.kind).filter { $0.label("aether/pod") == pod.name }
        let running = cells.first { $0.phase != "Stopped" }
        return (running == nil, "pod \(pod.name) does not stop: \(running?.message ?? "")")
      }
      api.report("pod \(pod.name) stopped")
    }
  }
}

extension CallersAPI {
  func restoreFromTrash(_ id: String) async throws {
    _ = try await call("POST", "/v1/trash/\(id)/restore", body: .none)
  }
}
