import Archive
import Glibc
import Model
import System

/// Copies a folder to a local disk in the way that a backup does: most files while workloads write, and the rest while
/// they are frozen. All calls block.
public struct FolderCopy: Sendable {
  private static let changesName = "changes"
  private static let chunkBytes = 16 << 20

  private var changes: Changes
  private let work: String
  private var base: String { work + "/base" }

  /// - Parameters:
  ///   - onlyFile: The only entry of the folder to copy, or `nil` for all of them.
  ///   - work: A temporary folder on the file system of the copy.
  public init(of source: String, onlyFile: TreePath? = nil, skipped: Set<TreePath> = [], work: String) {
    changes = Changes(source: source, detector: ChangeDetector())
    changes.onlyFile = onlyFile
    changes.skipped = skipped
    self.work = work
  }

  /// Allows for the clock of a file server.
  public mutating func allowForNetworkFileSystem() { changes.detector.allowForNetworkFileSystem() }

  /// Copies the files that are at rest. Workloads may write meanwhile.
  public mutating func copyUnchangedFiles(check: @escaping () throws -> Void) throws {
    try Files.makeDirectories(base, mode: 0o700)
    let tree = try FileTree(base)
    var changes = changes
    var synced: Set<dev_t> = []
    try FolderArchive.walk(changes.source, onSkip: { path, _ in changes.missingFromBase.insert(path) }) {
      [work] path, status, folder in
      try check()
      guard changes.counts(path) else { return false }
      // From now on, a write through a memory mapping updates the times of its file again.
      if synced.insert(status.st_dev).inserted { try FileTree.syncFileSystem(of: "/proc/self/fd/\(folder)/.") }
      changes.detector.noteBeforeBase(status)
      if status.st_mode & S_IFMT == S_IFDIR {
        try tree.makeFolder(path, mode: 0o700)
        return true
      }
      if changes.detector.hasChanged(status) { return false }
      let isPlain = status.st_mode & S_IFMT == S_IFREG && status.st_nlink == 1
      let wasCopied =
        try isPlain && !Changes.needsArchive(path, status, in: folder)
        && Self.copyFile(path, status, in: folder, to: tree) {
          try check()
          try Self.requireRoom(at: work)
        }
      if !wasCopied { changes.missingFromBase.insert(path) }
      return false
    }
    self.changes = changes
  }

  /// Archives all other files. It throws if one cannot be read, or if somebody writes meanwhile.
  public func archiveChangedFiles(check: @escaping () throws -> Void) throws {
    let written: Changes.Written
    do { written = try changes.write(as: Self.changesName, in: work, archived: [], check: check) } catch let file
      as Changes.UnreadableFile
    {
      throw SystemError("read", file.path.description, errno: file.errno)
    }
    guard written.unsaved.descriptions.isEmpty else {
      throw APIError(.failedPrecondition, "cannot copy " + written.unsaved.descriptions.joined(separator: ", "))
    }
    guard try changes.survey(check: check).hash == written.hash else {
      throw APIError(.conflict, "something outside the application has written there during the copy")
    }
  }

  /// Puts the copy together at `target`, which is then the folder or its only file, and removes the temporary folder.
  public func finish(at target: String) throws {
    let assembled = work + "/assembled"
    try Changes.assemble(Self.changesName, in: work, base: base, at: assembled)
    if let file = changes.onlyFile {
      let folder = try FileDescriptor.directory(assembled)
      guard file.withName({ renameat(folder.raw, $0, AT_FDCWD, target) }) == 0 else {
        throw SystemError("rename", file.description, errno: errno)
      }
    } else {
      try Files.rename(assembled, to: target)
    }
    try Files.removeTree(work)
  }

  /// Makes the whole copy of a folder that nobody writes to.
  public func make(at target: String, check: @escaping () throws -> Void) throws {
    var copy = self
    try copy.copyUnchangedFiles(check: check)
    try copy.archiveChangedFiles(check: check)
    try copy.finish(at: target)
  }

  private static func requireRoom(at folder: String) throws {
    guard let space = DiskSpace(at: folder), space.isUnderPressure else { return }
    throw APIError(.storageFull, "the copy does not fit on the disk (\(space.summary))")
  }

  /// Copies a regular file with its attributes. Returns `false` if the path no longer leads to that file.
  private static func copyFile(
    _ path: TreePath, _ status: stat, in folder: Int32, to tree: FileTree, beforeEachChunk check: () throws -> Void
  ) throws -> Bool {
    let raw = path.withName { openat(folder, $0, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC) }
    guard raw >= 0 else { return false }
    let source = FileDescriptor(owning: raw)
    var opened = stat()
    guard fstat(source.raw, &opened) == 0, opened.st_ino == status.st_ino, opened.st_mode == status.st_mode else {
      return false
    }
    let copy = try tree.makeFile(path, mode: 0o600)
    // A file that grows meanwhile counts as changed, and is archived later.
    var remaining = Int(status.st_size)
    while remaining > 0 {
      try check()
      let count = sendfile(copy.raw, source.raw, nil, min(remaining, chunkBytes))
      guard count >= 0 else { throw SystemError("copy", path.description, errno: errno) }
      guard count > 0 else { return false }
      remaining -= count
    }
    try tree.apply(FileAttributes(of: source), to: copy, path, createdMode: 0)
    return true
  }
}
