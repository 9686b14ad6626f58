import Archive
import Async
import BackupFormat
import Bytes
import ClusterAPI
import Control
import Crypto
import Gateway
import JSON
import Model
import Store
import System

extension BackupService: DataSaver {
  public func saveData(
    of application: [Resource], except excepted: [String], _ gateway: Gateway, by caller: Caller,
    report: @escaping NodeCall.ProgressHandler
  ) async throws -> [SavedData] {
    let requests = try await ApplicationData(application, gateway, by: caller).saveRequests(except: excepted)
    guard requests.values.contains(where: { !$0.volumes.isEmpty || !$0.hostPaths.isEmpty }) else { return [] }
    for path in Set(requests.values.flatMap(\.hostPaths).map(\.path)) { try authorize(path, gateway, by: caller) }
    try await gateway.requireDiskRoom(for: caller.user)
    let id = StoreOptions.randomUID()
    /// Takes a step on all nodes at once.
    @Sendable func take(_ action: SaveStep.Action) async throws -> [SavedData] {
      let outcomes = try await withThrowingTaskGroup(of: [SavedData].self) { group in
        for (node, request) in requests {
          group.addTask {
            try await self.take(SaveStep(id: id, action: action, request: request), on: node, gateway, report)
          }
        }
        return try await group.reduce(into: []) { $0 += $1 }
      }
      return outcomes.sorted { $0.title < $1.title }
    }
    do {
      for action in [SaveStep.Action.begin, .freeze, .capture] { _ = try await take(action) }
      return try await take(.finish)
    } catch {
      try await shieldedFromCancellation {
        // A node that fails to answer thaws and cleans up by itself after a while.
        for (node, request) in requests {
          _ = try? await self.take(SaveStep(id: id, action: .abandon, request: request), on: node, gateway, report)
        }
      }
      throw error
    }
  }

  private func take(
    _ step: SaveStep, on node: String?, _ gateway: Gateway, _ report: @escaping NodeCall.ProgressHandler
  ) async throws -> [SavedData] {
    do {
      let answer = try await calls.save(step.json, on: node, gateway, onProgress: report)
      guard let copies = answer.arrayValue else { throw APIError(.unavailable, "the node's answer is incomplete") }
      return try copies.map { try SavedData($0, on: node) }
    } catch let error as APIError {
      throw APIError(error.code, BackupHistory.prefix(of: node) + error.message)
    }
  }

  public func claim(_ copies: [SavedData], for application: [Resource], _ gateway: Gateway, by caller: Caller)
    async throws
  {
    let data = ApplicationData(application, gateway, by: caller)
    for copy in copies {
      if copy.kind == SavedData.hostPathKind {
        try authorize(copy.name, gateway, by: caller)
      } else {
        try await data.requireReplaceable(volume: copy.name)
      }
      do {
        try await calls.copy(
          CopyRequest(id: copy.id, action: .claim(cells: data.cellUIDs)).json, on: copy.node, gateway)
      } catch let error as APIError {
        let reason = error.code == .notFound ? "its copy is no longer in the trash" : error.message
        throw APIError(.failedPrecondition, "\(copy.title): \(reason)")
      }
    }
  }

  public func replaceHostPath(with copy: SavedData, attempt: String, _ gateway: Gateway, by caller: Caller) async throws
  {
    try authorize(copy.name, gateway, by: caller)
    let trashID = Hex.encode(Digest.sha256("\(attempt) \(copy.id)".utf8).prefix(16))
    try await calls.copy(CopyRequest(id: copy.id, action: .replace(trashID: trashID)).json, on: copy.node, gateway)
  }

  /// Whoever may mount a path for writing could also read and replace its files in a container.
  private func authorize(_ path: String, _ gateway: Gateway, by caller: Caller) throws(APIError) {
    // A path that is to be created is decided by the directory in which that happens.
    let existing = sequence(first: path, next: ResourceName.parent).first { HostPath(at: $0) != nil } ?? "/"
    do throws(APIError) {
      try gateway.authorize(NodeRight.Request(path, .path(path, isModest: false)), by: caller)
    } catch {
      guard existing != path else { throw error }
      try gateway.authorize(NodeRight.Request(path, .path(existing, isModest: false)), by: caller)
    }
  }
}

extension BackupService: TrashRestorer {
  public var restoredKind: String { SavedData.hostPathKind }

  public func restore(_ item: TrashItem, from node: String?, _ gateway: Gateway, by caller: Caller) async throws
    -> Resource
  {
    let name = item.name ?? item.resource.metadata.name
    guard name.hasPrefix("/"), let target = TreePath(name)?.absolute else {
      throw APIError.invalid("name", "is \"\(name.prefix(80))\"", accepted: "an absolute path without ..")
    }
    for path in [item.resource.metadata.name, target] { try authorize(path, gateway, by: caller) }
    let request = CopyRequest(id: item.resource.metadata.uid, action: .restore(target: target))
    try await calls.copy(request.json, on: node, gateway)
    var restored = item.resource
    restored.metadata.name = target
    return restored
  }
}
