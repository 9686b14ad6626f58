import Archive
import BackupFormat
import ClusterAPI
import JSON
import Model
import Synchronization
import System
import TrashService

/// Saves the data of applications on this node when the leader asks for it, and puts saved host paths back.
final class NodeCopies: Sendable {
  /// How long a capture waits for its next step. After that, the leader is taken to be gone.
  private static let idleTimeout = Duration.seconds(6 * 3600)

  private let layout: StateLayout
  private let locks: NamedLocks
  private let trash: Trash?
  /// The captures that wait for their next step, each with the task that ends it if none comes.
  private let waiting = Mutex<[String: (capture: DataCapture, expiry: Task<Void, Never>)]>([:])

  init(_ layout: StateLayout, _ locks: NamedLocks) {
    self.layout = layout
    self.locks = locks
    trash = layout.context.service(TrashService.self)?.trash
  }

  private func requireTrash() throws -> Trash {
    guard let trash else { throw APIError(.unimplemented, "the node has no trash") }
    return trash
  }

  // MARK: Saving

  /// Takes one step. Only the last one has a result, which is the list of the copies.
  func take(_ step: SaveStep, _ report: @escaping NodeCall.ProgressHandler) async throws -> JSON {
    let found = step.action == .begin ? DataCapture(step.request, layout, locks, try requireTrash()) : resume(step.id)
    guard let capture = found else { throw APIError(.unavailable, "the node has restarted meanwhile") }
    var copies: [SavedData] = []
    do {
      switch step.action {
      case .begin: try await capture.begin(report)
      case .freeze: try await capture.freeze()
      case .capture: try await capture.capture()
      case .finish: copies = try await capture.finish()
      case .abandon: break
      }
    } catch {
      await capture.cleanUp()
      throw error
    }
    if step.action == .finish || step.action == .abandon { await capture.cleanUp() } else { suspend(capture, step.id) }
    return .array(copies.map(\.json))
  }

  private func suspend(_ capture: DataCapture, _ id: String) {
    let expiry = Task {
      if (try? await Task.sleep(for: Self.idleTimeout)) != nil { await resume(id)?.cleanUp() }
    }
    waiting.withLock { $0[id] = (capture, expiry) }
  }

  private func resume(_ id: String) -> DataCapture? {
    let entry = waiting.withLock { $0.removeValue(forKey: id) }
    entry?.expiry.cancel()
    return entry?.capture
  }

  // MARK: Restoring

  func handle(_ request: CopyRequest) async throws {
    let trash = try requireTrash()
    let (resource, folder) = try await trash.claimData(request.id)
    guard resource.kind == SavedData.hostPathKind else { return }
    let path = resource.metadata.name
    switch request.action {
    case .claim(let cells):
      try await layout.requireOwnHostPath(path, ofCells: cells)
      try await withRestore(to: path, replacesFiles: true) { _ in if Files.exists(path) { _ = try OpenHostPath(path) } }
    case .restore(let target):
      try await withRestore(to: target, replacesFiles: false) { restore in
        try Self.copy(folder, into: restore)
        try restore.commit()
      }
    case .replace(let trashID):
      let present = Files.exists(path) ? try await Thread.attempt(name: "backup") { try OpenHostPath(path) } : nil
      if let present, await !trash.has(trashID) {
        try await keep(present, as: present.resource(uid: trashID, owner: resource.metadata.owner), in: trash)
      }
      // Copying may have taken longer than a claim lasts.
      _ = try await trash.claimData(request.id)
      try await withRestore(to: path, replacesFiles: true) { restore in
        try Self.copy(folder, into: restore)
        try present?.clear()
        try restore.commit()
      }
    }
  }

  /// Copies a host path into the trash.
  private func keep(_ hostPath: OpenHostPath, as resource: Resource, in trash: Trash) async throws {
    let work = try await trash.temporaryFolder(for: resource)
    defer { try? Files.removeTree(work) }
    try await Cancellation.onThread { cancellation in
      try Files.makeDirectories(work + "/data", mode: 0o700)
      let copy = hostPath.copy(work: work + "/copy")
      try copy.make(at: "\(work)/data/\(Download.restoredName)", check: cancellation.check)
      try FileTree.syncFileSystem(of: work)
    }
    try await trash.put(work + "/data", for: resource)
  }

  /// Runs blocking work on the restore of a host path, and removes its temporary folder afterwards.
  private func withRestore(
    to target: String, replacesFiles: Bool, _ work: @escaping @Sendable (HostPathRestore) throws -> Void
  ) async throws {
    // Whoever can write to the target itself is stopped before its files are replaced.
    let writable = await layout.writtenPaths().filter { !replacesFiles || !$0.lies(in: target) }
    let reserved = try layout.ownFolders()
    try await Thread.attempt(name: "backup") {
      let restore = try HostPathRestore(
        target: target, writable: writable, reserved: reserved, mustBeVacant: !replacesFiles)
      defer { restore.cleanUp() }
      // The caller's permission was checked for this very path.
      guard restore.target.absolute == target else {
        throw APIError(.failedPrecondition, "\(target) has a symbolic link; use \(restore.target.absolute)")
      }
      try work(restore)
    }
  }

  /// Copies the directory or file of an item in the trash to where a restore expects it. It blocks.
  private static func copy(_ item: String, into restore: HostPathRestore) throws {
    let saved = "\(item)/\(Download.restoredName)"
    let work = restore.output + "/copy"
    let copy =
      Files.isDirectory(saved)
      ? FolderCopy(of: saved, work: work) : FolderCopy(of: item, onlyFile: TreePath(Download.restoredName), work: work)
    try copy.make(at: "\(restore.output)/\(Download.restoredName)") {}
  }
}
