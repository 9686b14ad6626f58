import Archive
import BackupFormat
import ClusterAPI
import Control
import Gateway
import Glibc
import JSON
import Model
import Store
import Synchronization
import System
import TrashService

/// Reads backups on this node, and puts restored data into its place here.
final class NodeRestores: Sendable {
  /// Fills an empty folder with the data of an item, and returns the item's resource unless it is a host path.
  typealias Filler = @Sendable (_ output: String) async throws -> Resource?

  private let layout: StateLayout
  private let locks: NamedLocks
  private let trash: Trash?
  /// It guards the creation and removal of the folder that the downloads of one kind share.
  private let downloadFolders = Mutex(())

  init(_ layout: StateLayout, _ locks: NamedLocks) {
    self.layout = layout
    self.locks = locks
    trash = layout.context.service(TrashService.self)?.trash
  }

  // MARK: Reading

  /// Returns the id of each backup of a node and whether it is complete, in the order in which they were made.
  func list(_ request: RepositoryRequest, _ report: @escaping NodeCall.ProgressHandler) async throws -> JSON {
    let snapshots = try await NodeRepository(request, layout, locks, report: report).snapshotsOfNode()
    return .array(
      snapshots.filter(\.hasManifest).map { ["id": .string($0.run.id), "complete": .bool($0.role == .complete)] })
  }

  /// Returns whether the requested backup has the item.
  func find(_ request: FetchRequest, _ report: @escaping NodeCall.ProgressHandler) async throws -> ItemPresence {
    let repository = try NodeRepository(request.repository, layout, locks, report: report)
    let search = try await BackupSearch(request, in: repository)
    guard let found = try await search.backupWithItem(into: "") else { return .absent }
    return found.isOfPredecessor ? .inBackupOfPredecessor : .inRequestedBackup
  }

  /// Downloads an item into an empty folder. The folder beside it with the suffix `.download` is used meanwhile.
  ///
  /// - Returns: The resource as the backup has it, or `nil` for a host path.
  func download(_ request: FetchRequest, into output: String, _ report: @escaping NodeCall.ProgressHandler)
    async throws -> Resource?
  {
    let repository = try NodeRepository(request.repository, layout, locks, report: report)
    return try await repository.exclusively(for: .pruning) {
      let search = try await BackupSearch(request, in: repository)
      guard let (download, isOfPredecessor) = try await search.backupWithItem(into: output + ".download") else {
        throw try await search.errorForAbsence()
      }
      if isOfPredecessor {
        let snapshot = download.snapshot
        report(Restic.warningPrefix + "using backup \(snapshot.run.id) of an earlier node named \(snapshot.host)")
      }
      if let warning = try search.checkCompleteness(of: download) { report(Restic.warningPrefix + warning) }
      switch request.item {
      case .resource(let key, _): return try await Self.fetch(key, from: download, into: output, report)
      case .hostPath(let path, _):
        try await download.fetchHostPath(path, into: output, report)
        return nil
      }
    }
  }

  private static func fetch(
    _ key: ResourceKey, from download: Download, into output: String, _ report: @escaping NodeCall.ProgressHandler
  ) async throws -> Resource {
    let snapshot = download.snapshot
    let backupTitle = "the \(snapshot.role.rawValue) backup \(snapshot.run.id) of \(snapshot.host)"
    guard let held = download.manifest.resources.first(where: { $0.resource.key == key }) else {
      throw APIError(.notFound, "\(backupTitle) has no \(key.label) of \(key.owner); see --from, --node and --of")
    }
    let folders = Dictionary(download.manifest.folders.map { ($0.path, $0) }) { $1 }
    let parts = held.folders.compactMapValues { folders[$0] }
    guard parts.count == held.folders.count else {
      throw APIError(
        .failedPrecondition, "\(backupTitle) has no \(key.label) of \(key.owner); choose another with --from")
    }
    for (name, path) in held.singleFiles { try await download.fetchFile(path, to: "\(output)/\(name)", report) }
    // Without any folder to select, restic would download everything.
    if !parts.isEmpty { try await download.fetch(Array(parts.values), report) }
    report("unpacking")
    try await Thread.attempt(name: "backup") {
      for (name, part) in parts { try download.assemble(part, at: "\(output)/\(name)") }
    }
    for description in parts.values.flatMap(\.unsaved) {
      report(Restic.warningPrefix + "the backup lacks " + description)
    }
    return held.resource
  }

  // MARK: Restoring

  /// Restores an item from a repository that this node can open.
  func fetch(_ request: FetchRequest, _ report: @escaping NodeCall.ProgressHandler) async throws -> JSON {
    try await place(request.item) { try await self.download(request, into: $0, report) }
  }

  /// Puts the data of a resource into the trash under a new uid, or a host path into its place.
  ///
  /// - Returns: The resource of the copy with the original's name, or the restored `path`.
  func place(_ item: RestoreItem, _ fill: @escaping Filler) async throws -> JSON {
    switch item {
    case .resource(let key, let copyName): try await putIntoTrash(key, copyName: copyName, fill).json
    case .hostPath(_, let target): ["path": .string(try await putOnHost(at: target, fill))]
    }
  }

  private func putIntoTrash(_ key: ResourceKey, copyName: String, _ fill: @escaping Filler) async throws -> Resource {
    guard let owner = layout.owners[key.kind], let trash else { throw APIError(.invalid, "a \(key.kind) has no data") }
    // After a crash, the next daemon erases a folder of that name.
    let downloads = "\(owner.trash)/\(Trash.downloadName)"
    let uid = StoreOptions.randomUID()
    let work = "\(downloads)/\(uid)"
    let data = work + "/data"
    try downloadFolders.withLock { _ in try Files.makeDirectories(data, mode: 0o700) }
    defer {
      try? Files.removeTree(work)
      // This fails while another download is in it.
      downloadFolders.withLock { _ in _ = rmdir(downloads) }
    }
    guard let original = try await Self.leavingRoom(on: owner.trash, { try await fill(data) }), original.key == key
    else {
      throw APIError(.unavailable, "a different resource has arrived")
    }
    var resource = owner.copy(of: original)
    resource.metadata.uid = uid
    resource.metadata.createdAt = .now()
    if resource.metadata.deletedAt.take() != nil { resource.metadata.skipsTrash = false }
    var copy = resource
    copy.metadata.name = copyName
    try await owner.reassign(data, to: copy)
    try await Thread.attempt(name: "backup") { try FileTree.syncFileSystem(of: work) }
    try await trash.put(data, for: resource)
    return resource
  }

  /// Restores a host path, and returns its real path.
  private func putOnHost(at target: String, _ fill: @escaping Filler) async throws -> String {
    let writable = await layout.writtenPaths()
    let ownFolders = try layout.ownFolders()
    let restore = try await Thread.attempt(name: "backup") {
      try HostPathRestore(target: target, writable: writable, reserved: ownFolders)
    }
    do {
      if Self.isOnSameDisk(restore.output, as: layout.state) {
        _ = try await Self.leavingRoom(on: layout.state) { try await fill(restore.output) }
      } else {
        _ = try await fill(restore.output)
      }
      try await Thread.attempt(name: "backup") { try restore.commit() }
    } catch {
      await Thread.run(name: "backup") { restore.cleanUp() }
      throw error
    }
    await Thread.run(name: "backup") { restore.cleanUp() }
    return restore.target.absolute
  }

  private static func isOnSameDisk(_ first: String, as second: String) -> Bool {
    var firstStatus = stat()
    var secondStatus = stat()
    return stat(first, &firstStatus) == 0 && stat(second, &secondStatus) == 0
      && firstStatus.st_dev == secondStatus.st_dev
  }

  /// Runs `work`, and cancels it before it fills a disk that workloads write to.
  static func leavingRoom(on folder: String, _ work: @escaping @Sendable () async throws -> Resource?) async throws
    -> Resource?
  {
    @Sendable func check() throws {
      guard let pressure = DiskSpace.pressure(at: folder) else { return }
      throw APIError(.failedPrecondition, "the copy does not fit on the disk (\(pressure)); make room first")
    }
    return try await withThrowingTaskGroup(of: Resource?.self) { group in
      group.addTask(operation: work)
      group.addTask {
        while true {
          try await Task.sleep(for: .milliseconds(50))
          try check()
        }
      }
      defer { group.cancelAll() }
      let result = await group.nextResult()
      try check()
      return try result?.get()
    }
  }
}
