import Archive
import BackupFormat
import ClusterAPI
import Control
import Gateway
import Glibc
import JSON
import Model
import Node
import Store
import System

/// One backup of this node's state folder while its workloads run (docs/internals/backups.md).
struct Capture: Sendable {
  /// The size above which the staged files are uploaded.
  private static let stagedBytesMax = 1 << 30
  private static let attemptsMax = 5

  private let layout: StateLayout
  private let restic: Restic
  private let pauseLimit: Duration
  private let arguments: @Sendable (Snapshot.Role) -> [String]
  private let report: Restic.ProgressHandler
  /// The time in seconds from which files count as changed. It has a margin, since file times lag behind the clock.
  private let since = Int(SystemClock.wall / 1_000_000_000) - 2
  /// The offset between the two clocks at the start, which reveals whether the wall clock is set back.
  private let clockOffset = SystemClock.wall - SystemClock.monotonic
  /// The absolute paths that the base snapshot lacks.
  private var missingFromBase: Set<String> = []
  /// The absolute paths of the folders in the base snapshot.
  private var baseFolders: Set<String> = []
  /// The names of the archives of shared files that this backup already has.
  private var archived: Set<String> = []
  private var stagedCount = 0
  private(set) var manifest = Manifest()
  private(set) var addedBytes: Int64 = 0
  private(set) var longestPause = Duration.zero

  private var staging: String { layout.workFolder + "/staging" }

  /// - Parameter arguments: Returns restic's options for a snapshot with the given role.
  init(
    _ layout: StateLayout, _ restic: Restic, pauseLimit: Duration,
    arguments: @escaping @Sendable (Snapshot.Role) -> [String], onProgress: @escaping Restic.ProgressHandler
  ) {
    self.layout = layout
    self.restic = restic
    self.pauseLimit = pauseLimit
    self.arguments = arguments
    self.report = onProgress
  }

  /// Stores a base snapshot while the workloads run, and then copies what has changed since while they are frozen.
  ///
  /// - Parameters:
  ///   - parent: The base snapshot of the last complete backup.
  ///   - problems: The errors that have already occurred in this run.
  mutating func run(parent: String?, problems: [String]) async throws {
    try emptyStaging()
    defer { try? Files.removeTree(staging) }
    try await storeBase(parent: parent)
    // The store is copied before the data, so that the backup declares nothing whose data it lacks.
    try await layout.context.store.backup(to: staging + "/store")
    let (resources, missing) = try await layout.resources()
    manifest.resources = resources
    manifest.problems = problems + missing.map { "the data of \($0) is missing" }
    let groups = await layout.groups(of: resources)
    for group in groups { try await stageChanges(group) }
    let inner = groups.flatMap(\.folders)
    for name in try layout.folders() {
      try await stageChanges(
        StateLayout.Group(title: "folder " + name, folders: [name], belongsToDaemon: true), without: inner)
    }
    try await layout.copyFiles(to: staging)
    guard SystemClock.wall - SystemClock.monotonic > clockOffset - 1_000_000_000 else {
      throw APIError(.unavailable, "the clock was set back, so that changed files cannot be found; run it again")
    }
    try Files.replace("\(staging)/\(Manifest.fileName)", with: manifest.json.bytes(), mode: 0o600, durable: false)
    try await upload(manifest.problems.isEmpty ? .complete : .incomplete)
  }

  // MARK: While workloads run

  /// Stores the base snapshot of all folders, and records which paths it lacks.
  private mutating func storeBase(parent: String?) async throws {
    for name in try layout.folders() {
      report("scanning " + name)
      let source = layout.source(name)
      let skipped = try await layout.skipped(in: name)
      baseFolders.insert(source)
      missingFromBase.formUnion(skipped.map { Self.excludablePath(Array($0.bytes), in: source) })
      missingFromBase.formUnion(try await Cancellation.onThread { try Self.scan(source, without: skipped, $0) })
    }
    let excluded = layout.workFolder + "/excluded"
    try Files.replace(
      excluded,
      with: Array(missingFromBase.map { Download.pattern($0).replacing("$", with: "$$") + "\n" }.joined().utf8),
      durable: false)
    let options = ["--exclude-file=" + excluded, parent.map { "--parent=" + $0 } ?? "--force"]
    let (summary, unread) = try await restic.store(
      arguments(.base) + options + baseFolders.sorted(), as: "reading", report)
    for path in unread {
      let sources = baseFolders.filter { path.hasPrefix($0 + "/") }
      missingFromBase.formUnion(
        sources.isEmpty
          ? baseFolders
          : Set(sources.map { Self.excludablePath(Array(path.utf8.dropFirst($0.utf8.count + 1)), in: $0) }))
    }
    recordSnapshot(summary)
  }

  /// Syncs the file systems of a folder, and returns the paths in it that restic must not read.
  private static func scan(_ source: String, without skipped: Set<TreePath>, _ cancellation: Cancellation) throws
    -> Set<String>
  {
    var found: Set<String> = []
    var synced: Set<dev_t> = []
    try FolderArchive.walk(source) { path, status, folder in
      try cancellation.check()
      if skipped.contains(path) { return false }
      if status.st_mode & S_IFMT == S_IFREG, synced.insert(status.st_dev).inserted {
        try FileTree.syncFileSystem(of: "/proc/self/fd/\(folder)/.")
      }
      // One workload's files must not fail the whole backup: what is wrong with them shows when they are copied.
      let isUnreadable =
        status.st_mode & S_IFMT == S_IFDIR && path.withName { faccessat(folder, $0, R_OK | X_OK, 0) } != 0
      let isTooLong = path.depth >= 256 || path.bytes.count >= 3000
      guard isUnreadable || isTooLong || Changes.needsArchive(path, status, in: folder) else { return true }
      found.insert(excludablePath(Array(path.bytes), in: source))
      return false
    }
    return found
  }

  /// Returns the path itself, or the nearest folder above it that a line of restic's exclude file can name exactly.
  private static func excludablePath(_ path: [UInt8], in source: String) -> String {
    let parts = path.split(separator: UInt8(ascii: "/")).prefix { part in
      part.allSatisfy { (0x20...0x7E).contains($0) && $0 != UInt8(ascii: "\\") } && part.last != 0x20
    }
    return ([source] + parts.map { String(decoding: $0, as: UTF8.self) }).joined(separator: "/")
  }

  // MARK: While workloads are frozen

  /// Stages the changes of a group, retrying if its files keep changing. A failure is recorded in the manifest and does
  /// not stop the backup.
  private mutating func stageChanges(_ group: StateLayout.Group, without inner: [String] = []) async throws {
    report("copying the changes of " + group.title)
    let names = group.folders.indices.map { "changes-\(stagedCount + $0)" }
    stagedCount += names.count
    for attempt in 1...Self.attemptsMax {
      do {
        let (folders, isStable) = try await stageChangesOnce(group, as: names, without: inner)
        guard isStable || attempt == Self.attemptsMax else { continue }
        if !isStable { manifest.warnings.append("the files of \(group.title) kept changing, and may be inconsistent") }
        manifest.folders += folders
        break
      } catch {
        try Task.checkCancellation()
        // An `APIError` means that a limit was exceeded. Other errors are retried, since a file may have been removed
        // or replaced while it was read.
        guard error is APIError || attempt == Self.attemptsMax else { continue }
        manifest.problems.append("\(group.title): \(error.message)")
        // Data that may be inconsistent must not be used unnoticed. The daemon's own files are only older.
        if group.belongsToDaemon {
          manifest.folders += group.folders.map { Manifest.Folder(path: $0, source: layout.source($0)) }.filter {
            baseFolders.contains($0.source)
          }
        } else {
          manifest.omitted += group.folders
        }
        break
      }
    }
    let staged = try Files.names(in: staging).reduce(0) { sum, name in
      var status = stat()
      return stat("\(staging)/\(name)", &status) == 0 ? sum + status.st_size : sum
    }
    if staged > Self.stagedBytesMax { try await upload(.changes) }
  }

  /// Freezes the writers of a group and stages its changes.
  ///
  /// - Returns: The folders for the manifest, and whether all their files are from one moment.
  private mutating func stageChangesOnce(_ group: StateLayout.Group, as names: [String], without inner: [String])
    async throws
    -> (folders: [Manifest.Folder], isStable: Bool)
  {
    // A folder may have been deleted meanwhile.
    var folders = group.folders.map { Manifest.Folder(path: $0, source: layout.source($0)) }.filter {
      Files.exists($0.source)
    }
    let folderChanges = try await changes(of: folders, without: inner)
    let hasChanges = try await Cancellation.onThread { cancellation in
      try folderChanges.contains { try $0.survey(check: cancellation.check).exist }
    }
    guard hasChanges else { return (folders, true) }
    let writers = group.belongsToDaemon ? [] : await layout.controlGroups(writingTo: folders.map(\.source))
    let start = ContinuousClock.now
    defer { if !writers.isEmpty { longestPause = max(longestPause, .now - start) } }
    let (shared, isStable) = try await Cancellation.onThread { [staging, archived, pauseLimit] cancellation in
      func check() throws {
        try cancellation.check()
        guard !writers.isEmpty, .now - start > pauseLimit else { return }
        throw APIError(
          .requestTimeout, "copying its changes takes longer than spec.pauseLimit (\(pauseLimit)); raise that")
      }
      let freeze = try Freeze(writers)
      defer { freeze.thaw() }
      do {
        let written = try zip(folderChanges, names).map {
          try $0.write(as: $1, in: staging, archived: archived, check: check)
        }
        // The daemon's own files are replaced atomically or appended to, and need not be from one moment.
        return (
          written.map(\.shared),
          try group.belongsToDaemon || folderChanges.map { try $0.survey(check: check).hash } == written.map(\.hash)
        )
      } catch {
        try check()
        throw error
      }
    }
    for index in folders.indices {
      folders[index].changes = names[index]
      folders[index].shared = shared[index].sorted()
      archived.formUnion(shared[index])
    }
    guard !group.belongsToDaemon else { return (folders, true) }
    // A machine may have hibernated, and then needs its memory.
    let skipped = try await changes(of: folders, without: inner).map(\.skipped)
    return (folders, isStable && skipped == folderChanges.map(\.skipped))
  }

  /// Returns a description of how to find each folder's changes since the base snapshot.
  private func changes(of folders: [Manifest.Folder], without inner: [String]) async throws -> [Changes] {
    var folderChanges: [Changes] = []
    for folder in folders {
      var changes = Changes(source: folder.source, since: since)
      changes.skipped = try await layout.skipped(in: folder.path).union(inner.below(folder.path))
      changes.missingFromBase = missingFromBase.below(folder.source).filter {
        !$0.lineage.contains(where: changes.skipped.contains)
      }
      changes.fixedDepth = folder.path.contains("/") ? 0 : 1
      let lineage = sequence(first: folder.path, next: ResourceName.parent).map(layout.source)
      let mayBeRenamed = zip(lineage, lineage.dropFirst()).contains { changes.hasChanged($0) && changes.hasChanged($1) }
      let isInBase =
        baseFolders.contains { (folder.source + "/").hasPrefix($0 + "/") }
        && !lineage.contains(where: missingFromBase.contains)
      if mayBeRenamed || !isInBase { changes.missingFromBase.insert(.top) }
      folderChanges.append(changes)
    }
    return folderChanges
  }

  // MARK: Staged files

  /// Stores the staged files as a snapshot, and empties the staging folder.
  private mutating func upload(_ role: Snapshot.Role) async throws {
    let (summary, unread) = try await restic.store(
      arguments(role) + ["--force", Files.resolved(staging)], as: "uploading changes", report)
    if let path = unread.first { throw APIError(.unavailable, "restic could not read \(path)") }
    recordSnapshot(summary)
    try emptyStaging()
  }

  /// Adds a snapshot to the manifest and its size to ``addedBytes``, given restic's summary of it.
  private mutating func recordSnapshot(_ summary: JSON) {
    manifest.snapshots.append(summary["snapshot_id"].text)
    addedBytes += summary["data_added"].whole
  }

  private func emptyStaging() throws {
    try Files.removeTree(staging)
    try Files.makeDirectories(staging, mode: 0o700)
  }
}
