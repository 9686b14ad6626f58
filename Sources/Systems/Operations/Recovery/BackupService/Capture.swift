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

/// One backup of this node's state folder and host paths while its workloads run (docs/internals/backups.md).
struct Capture: Sendable {
  /// A folder whose changes are copied.
  private struct Part: Sendable {
    var folder: Manifest.Folder
    var changes: Changes
    var hostRoot: HostRoot?
  }

  /// The size above which the staged files are uploaded.
  private static let stagedBytesMax = 1 << 30
  private static let attemptsMax = 5
  /// Each file that cannot be read costs one more attempt, so a group with more of them is given up.
  private static let unreadableFilesMax = 100

  private let layout: StateLayout
  private let repository: NodeRepository
  private let pauseLimit: Duration
  private let arguments: @Sendable (Snapshot.Role) -> [String]
  private let report: Restic.ProgressHandler
  /// The offset between the two clocks at the start, which reveals whether the wall clock is set back.
  private let clockOffset = SystemClock.wall - SystemClock.monotonic
  private var stateBase = BaseSnapshot(ChangeDetector())
  private var hostBase = BaseSnapshot(ChangeDetector())
  /// The names of the archives of shared files that this backup already has.
  private var archived: Set<String> = []
  /// The files whose contents cannot be read, with the numbers of their errors, by the path of their folder.
  private var unreadable: [String: [TreePath: Int32]] = [:]
  private var stagedCount = 0
  private(set) var manifest = Manifest()
  private(set) var addedBytes: Int64 = 0
  private(set) var longestPause = Duration.zero

  private var staging: String { repository.staging }

  /// - Parameter arguments: Returns restic's options for a snapshot with the given role.
  init(
    _ layout: StateLayout, _ repository: NodeRepository, pauseLimit: Duration,
    arguments: @escaping @Sendable (Snapshot.Role) -> [String], onProgress: @escaping Restic.ProgressHandler
  ) {
    self.layout = layout
    self.repository = repository
    self.pauseLimit = pauseLimit
    self.arguments = arguments
    self.report = onProgress
  }

  /// Stores base snapshots while the workloads run, and then copies what has changed since while they are frozen.
  ///
  /// - Parameters:
  ///   - previous: The snapshots of the last complete backup.
  ///   - problems: The errors that have already occurred in this run.
  mutating func run(_ hostPaths: HostPathSelection, previous: [Snapshot], problems: [String]) async throws {
    try emptyStaging()
    defer { try? Files.removeTree(staging) }
    manifest.problems = problems + hostPaths.problems
    manifest.warnings = hostPaths.warnings
    manifest.missingDisks = hostPaths.missingDisks
    try await storeStateBase(parent: previous.last { $0.role == .base }?.id)
    let hostRoots = try await storeHostBase(of: hostPaths.roots, parent: previous.last { $0.role == .host }?.id)
    // The store is copied before the data, so that the backup declares nothing whose data it lacks.
    try await layout.context.store.backup(to: staging + "/store")
    let (resources, missing) = try await layout.resources()
    manifest.resources = resources
    manifest.problems += missing.map { "the data of \($0) is missing" }
    let groups = await layout.groups(of: resources, and: hostRoots)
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

  private mutating func storeStateBase(parent: String?) async throws {
    for name in try layout.folders() {
      report("scanning " + name)
      try await stateBase.scan(.init(path: layout.source(name), skipped: layout.skipped(in: name)))
    }
    let summary = try await stateBase.store(
      repository.restic, options: arguments(.base), parent: parent, excludeFile: staging + "/excluded", report)
    recordSnapshot(summary)
  }

  /// Stores the base snapshot of the host paths, and returns those that could be opened.
  private mutating func storeHostBase(of roots: [HostRoot], parent: String?) async throws -> [HostRoot] {
    var opened: [HostRoot] = []
    for root in roots {
      report("scanning " + root.path)
      do {
        try await hostBase.scan(.init(path: root.path, isFile: root.isFile, skipped: root.excluded.below(root.path)))
        opened.append(root)
      } catch {
        try Task.checkCancellation()
        manifest.problems.append("\(root.path): \(error.message)")
      }
    }
    // restic refuses to make a snapshot without any file.
    guard opened.contains(where: { hostBase.has($0.path) }) else { return opened }
    let summary = try await hostBase.store(
      repository.restic, options: arguments(.host), parent: parent, excludeFile: staging + "/excluded", report)
    manifest.hostSnapshot = summary["snapshot_id"].text
    addedBytes += summary["data_added"].whole
    return opened
  }

  // MARK: While workloads are frozen

  /// Stages the changes of a group. A failure is recorded in the manifest and does not stop the backup.
  private mutating func stageChanges(_ group: StateLayout.Group, without inner: [String] = []) async throws {
    report("copying the changes of " + group.title)
    do {
      try await stageChangesUntilStable(group, without: inner)
    } catch {
      try Task.checkCancellation()
      manifest.problems.append("\(group.title): \(error.message)")
      // Data that may be inconsistent must not be used unnoticed. The daemon's own files are only older.
      if group.belongsToDaemon {
        let folders = group.folders.map { Manifest.Folder(path: $0, source: layout.source($0)) }
        manifest.folders += folders.filter { stateBase.paths.contains($0.source) }
      } else {
        manifest.omitted += group.folders
      }
    }
    let staged = try Files.names(in: staging).reduce(0) { sum, name in
      var status = stat()
      return stat("\(staging)/\(name)", &status) == 0 ? sum + status.st_size : sum
    }
    if staged > Self.stagedBytesMax { try await upload(.changes) }
  }

  /// Stages the changes of a group and adds its folders to the manifest. It tries again if the files keep changing.
  private mutating func stageChangesUntilStable(_ group: StateLayout.Group, without inner: [String]) async throws {
    let names = (0..<group.folders.count + group.hostRoots.count).map { "changes-\(stagedCount + $0)" }
    stagedCount += names.count
    var attempt = 1
    var unreadableCount = 0
    while true {
      do {
        let (parts, written, isStable) = try await stageChangesOnce(group, as: names, without: inner)
        if isStable || attempt == Self.attemptsMax {
          if !isStable {
            manifest.warnings.append("the files of \(group.title) kept changing, and may be inconsistent")
          }
          return record(parts, written, as: names, of: group)
        }
      } catch let failure as UnreadablePart where unreadableCount < Self.unreadableFilesMax {
        unreadable[failure.folder, default: [:]][failure.file.path] = failure.file.errno
        unreadableCount += 1
        continue
      } catch {
        try Task.checkCancellation()
        // An `APIError` means that a limit was exceeded. Other errors are retried, since a file may have been removed
        // or replaced while it was read.
        if error is APIError || error is UnreadablePart || attempt == Self.attemptsMax { throw error }
      }
      attempt += 1
    }
  }

  /// The error for a file that cannot be read, with the path of its folder.
  private struct UnreadablePart: Error, CustomStringConvertible {
    var folder: String
    var file: Changes.UnreadableFile

    var description: String { "more than \(Capture.unreadableFilesMax) files cannot be read, among them \(file.path)" }
  }

  /// Freezes the writers of a group and stages its changes.
  ///
  /// - Returns: The folders, what was written for each of them unless nothing has changed, and whether all their files
  ///   are from one moment.
  private mutating func stageChangesOnce(_ group: StateLayout.Group, as names: [String], without inner: [String])
    async throws -> (parts: [Part], written: [Changes.Written], isStable: Bool)
  {
    let parts = try await parts(of: group, without: inner)
    let hasChanges = try await Cancellation.onThread { cancellation in
      try parts.contains { try $0.changes.survey(check: cancellation.check).exist }
    }
    guard hasChanges else { return (parts, [], true) }
    let writers = group.belongsToDaemon ? [] : await layout.controlGroups(writingTo: group)
    // Another backup would thaw the workloads when its own copy is done.
    try await repository.locks.acquire(writers)
    defer { repository.locks.release(writers) }
    let start = ContinuousClock.now
    defer { if !writers.isEmpty { longestPause = max(longestPause, .now - start) } }
    let (written, isStable) = try await Cancellation.onThread { [staging, archived, pauseLimit] cancellation in
      func check() throws {
        try cancellation.check()
        guard !writers.isEmpty, .now - start > pauseLimit else { return }
        throw APIError(
          .requestTimeout, "copying its changes takes longer than spec.pauseLimit (\(pauseLimit)); raise that")
      }
      let freeze = try Freeze(writers)
      defer { freeze.thaw() }
      do {
        let written = try zip(parts, names).map { try Self.write($0, as: $1, in: staging, archived, check: check) }
        // The daemon's own files are replaced atomically or appended to, and need not be from one moment.
        if group.belongsToDaemon { return (written, true) }
        return (written, try parts.map { try $0.changes.survey(check: check).hash } == written.map(\.hash))
      } catch {
        try check()
        throw error
      }
    }
    for shared in written.map(\.shared) { archived.formUnion(shared) }
    guard !group.belongsToDaemon else { return (parts, written, true) }
    // A machine may have hibernated, and then needs its memory.
    let skipped = try await self.parts(of: group, without: inner).map(\.changes.skipped)
    return (parts, written, isStable && skipped == parts.map(\.changes.skipped))
  }

  /// Writes the changes of one folder. It blocks, and the folder's writers must be frozen.
  private static func write(
    _ part: Part, as name: String, in staging: String, _ archived: Set<String>, check: @escaping () throws -> Void
  ) throws -> Changes.Written {
    var changes = part.changes
    if let root = part.hostRoot {
      guard HostPath(at: root.path)?.real == root.path else {
        throw APIError(.failedPrecondition, "\(root.path) was removed, or replaced by a symbolic link")
      }
      if mayBeReplaced(root, changes.detector) { changes.missingFromBase.insert(.top) }
    }
    do {
      return try changes.write(as: name, in: staging, archived: archived, check: check)
    } catch let file as Changes.UnreadableFile {
      throw UnreadablePart(folder: part.folder.path, file: file)
    }
  }

  /// Adds the folders of a group to the manifest, and reports the paths that they lack.
  private mutating func record(
    _ parts: [Part], _ written: [Changes.Written], as names: [String], of group: StateLayout.Group
  ) {
    for (index, part) in parts.enumerated() {
      var folder = part.folder
      var unsaved = UnsavedPaths()
      if index < written.count {
        folder.changes = names[index]
        folder.shared = written[index].shared.sorted()
        unsaved = written[index].unsaved
      }
      for (path, number) in unreadable[folder.path] ?? [:] { unsaved.add(path, errno: number) }
      folder.unsaved = unsaved.descriptions
      if part.hostRoot == nil { manifest.folders.append(folder) } else { manifest.hostPaths.append(folder) }
      guard !folder.unsaved.isEmpty else { continue }
      let text = "\(part.hostRoot?.path ?? group.title): not saved: \(folder.unsaved.joined(separator: ", "))"
      // Earlier backups may have a file that cannot be read now, so they must not be removed.
      if unsaved.hasReadErrors { manifest.problems.append(text) } else { manifest.warnings.append(text) }
    }
  }

  /// Returns the folders of a group, each with a description of how to find its changes since the base snapshot.
  private func parts(of group: StateLayout.Group, without inner: [String]) async throws -> [Part] {
    var parts: [Part] = []
    // A folder may have been deleted meanwhile.
    for path in group.folders where Files.exists(layout.source(path)) {
      parts.append(try await part(ofStateFolder: path, without: inner))
    }
    parts += group.hostRoots.map(part)
    for index in parts.indices {
      let skipped = parts[index].changes.skipped.union(unreadable[parts[index].folder.path, default: [:]].keys)
      parts[index].changes.skipped = skipped
      parts[index].changes.missingFromBase = parts[index].changes.missingFromBase.filter {
        !$0.lineage.contains(where: skipped.contains)
      }
    }
    return parts
  }

  private func part(ofStateFolder path: String, without inner: [String]) async throws -> Part {
    let folder = Manifest.Folder(path: path, source: layout.source(path))
    var changes = Changes(source: folder.source, detector: stateBase.detector)
    changes.skipped = try await layout.skipped(in: path).union(inner.below(path))
    changes.missingFromBase = stateBase.missing.below(folder.source)
    changes.fixedDepth = path.contains("/") ? 0 : 1
    let lineage = sequence(first: path, next: ResourceName.parent).map(layout.source)
    let isInBase = stateBase.has(folder.source) && !lineage.contains(where: stateBase.missing.contains)
    if !isInBase || Self.mayBeRenamed(lineage, changes.detector) { changes.missingFromBase.insert(.top) }
    return Part(folder: folder, changes: changes)
  }

  private func part(of root: HostRoot) -> Part {
    var folder = Manifest.Folder(path: root.path, source: root.source)
    folder.aliases = root.aliases
    var changes = Changes(source: root.source, detector: hostBase.detector)
    if root.isOnNetworkFileSystem { changes.detector.allowForNetworkFileSystem() }
    changes.onlyFile = root.fileName
    changes.skipped = root.excluded.below(root.path)
    changes.missingFromBase = hostBase.missing.below(root.path)
    if !hostBase.has(root.path) || Self.mayBeReplaced(root, changes.detector) { changes.missingFromBase.insert(.top) }
    return Part(folder: folder, changes: changes, hostRoot: root)
  }

  /// Returns whether restic may have read something else under the path of a host root.
  private static func mayBeReplaced(_ root: HostRoot, _ detector: ChangeDetector) -> Bool {
    guard root.isSameFile else { return true }
    guard let ancestor = root.writableAncestor else { return false }
    let lineage = sequence(first: root.path, next: ResourceName.parent).prefix { $0.lies(in: ancestor) }
    return mayBeRenamed(Array(lineage), detector)
  }

  /// Returns whether one of these nested folders may have been renamed, which changes both it and its parent.
  ///
  /// - Parameter lineage: A folder, followed by the folders above it.
  private static func mayBeRenamed(_ lineage: [String], _ detector: ChangeDetector) -> Bool {
    zip(lineage, lineage.dropFirst()).contains { detector.hasChanged($0) && detector.hasChanged($1) }
  }

  // MARK: Staged files

  /// Stores the staged files as a snapshot, and empties the staging folder.
  private mutating func upload(_ role: Snapshot.Role) async throws {
    let (summary, unread) = try await repository.restic.store(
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
