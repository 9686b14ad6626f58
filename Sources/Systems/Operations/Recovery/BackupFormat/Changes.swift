import Archive
import Glibc
import Model
import System

/// What a folder has that the base snapshot lacks, which restic has read while workloads were writing.
///
/// `NAME.tar` has all folders, and the files that have changed since the backup began. `NAME.list` names the other files:
/// `/PATH` for one of the base snapshot, `ARCHIVE/PATH` for a large file with several links, each ended by a zero byte.
/// All calls block.
public struct Changes: Sendable {
  /// The folder.
  public var source: String
  /// In seconds. The file system was synced afterwards, so that writes through mappings change the times of files again.
  public var since: Int
  /// Not part of the folder.
  public var skipped: Set<TreePath> = []
  /// What the base snapshot does not have, with all below it.
  public var lacking: Set<TreePath> = []
  /// Folders up to this depth are never renamed.
  public var fixedDepth = 0

  public init(source: String, since: Int) {
    self.source = source
    self.since = since
  }

  /// Whether restic 0.14 would restore it wrongly: with its holes filled, or with a link's bytes replaced.
  public static func needsArchive(_ path: TreePath, _ status: stat, in folder: Int32) -> Bool {
    guard status.st_mode & S_IFMT == S_IFLNK else { return status.st_size - status.st_blocks * 512 > 16 << 20 }
    return String(validating: path.withName { FileTree.target(of: $0, in: folder) } ?? [], as: UTF8.self) == nil
  }

  public func hasChanged(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) != 0 || status.st_ctim.tv_sec >= since
  }

  /// - Returns: whether there are any, and a hash that changes with every write.
  public func survey(check: @escaping () throws -> Void) throws -> (exist: Bool, hash: Int) {
    var exist = !lacking.isEmpty || hasChanged(source)
    var hasher = Hasher()
    try FolderArchive.walk(source) { path, status, _ in
      try check()
      if skipped.contains(path) { return false }
      exist = exist || status.st_ctim.tv_sec >= since
      hasher.combine(path, status)
      return true
    }
    return (exist, hasher.finalize())
  }

  /// - Parameters:
  ///   - archived: the shared files that this backup has already.
  ///   - check: called often; throws to end the work.
  /// - Returns: the hash of ``survey(check:)`` for what was read, and the shared files that it refers to.
  public func write(as name: String, in staging: String, archived: Set<String>, check: @escaping () throws -> Void)
    throws -> (hash: Int, shared: Set<String>)
  {
    let archive = try StagedFile("\(staging)/\(name).tar", check: check)
    let list = try StagedFile("\(staging)/\(name).list", check: check)
    var hasher = Hasher()
    var shared: Set<String> = []
    // For each folder above the current entry.
    var above = [(hasChanged: hasChanged(source), isNew: lacking.contains(.top))]
    let select: FolderArchive.Selection = { path, status, folder in
      try check()
      if skipped.contains(path) || status.st_mode & S_IFMT == S_IFSOCK { return false }
      hasher.combine(path, status)
      above.removeLast(above.count - path.depth)
      let parent = above[path.depth - 1]
      let hasChanged = status.st_ctim.tv_sec >= since
      let isNew = parent.isNew || lacking.contains(path)
      if status.st_mode & S_IFMT == S_IFDIR {
        // Renaming a folder changes it and its parent, but none of its files.
        above.append((hasChanged, isNew || hasChanged && parent.hasChanged && path.depth > fixedDepth))
        return true
      }
      var origin = ""
      if hasChanged || isNew {
        guard status.st_mode & S_IFMT == S_IFREG else { return true }
        if status.st_mtim.tv_sec >= since { Self.touch(path, status, in: folder) }
        guard status.st_nlink > 1, status.st_size >= 1 << 20 else { return true }
        origin = "shared-\(status.st_dev)-\(status.st_ino)-\(status.st_mtim.tv_sec)-\(status.st_mtim.tv_nsec).tar"
        if shared.insert(origin).inserted, !archived.contains(origin) {
          try Self.archive(path, in: folder, to: StagedFile("\(staging)/\(origin)", check: check))
        }
      }
      try list.append(Array(origin.utf8) + [UInt8(ascii: "/")] + path.bytes + [0])
      return false
    }
    try archive.fill { try FolderArchive.write(source, selecting: select, to: $0) }
    try list.flush()
    return (hasher.finalize(), shared)
  }

  /// Only the first write to a mapped page changes the times of a file. A new change time keeps the next backup from
  /// taking the base snapshot's copy for current.
  private static func touch(_ path: TreePath, _ status: stat, in folder: Int32) {
    let omitted = timespec(tv_sec: 0, tv_nsec: (1 << 30) - 2)
    _ = path.withName { utimensat(folder, $0, [status.st_atim, omitted], AT_SYMLINK_NOFOLLOW) }
  }

  private static func archive(_ path: TreePath, in folder: Int32, to output: StagedFile) throws {
    try output.fill { write in
      let raw = path.withName { openat(folder, $0, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC) }
      guard raw >= 0 else { throw SystemError("open", path.description, errno: errno) }
      let file = FileDescriptor(owning: raw)
      let writer = try TarWriter(write)
      try writer.add(
        TarEntry(name: Array("file".utf8), kind: .file, attributes: FileAttributes(of: file)), contentsOf: file)
      try writer.finish()
    }
  }
}

extension Hasher {
  /// The times of a folder also change with entries that are skipped.
  fileprivate mutating func combine(_ path: TreePath, _ status: stat) {
    if status.st_mode & S_IFMT == S_IFSOCK { return }
    combine(path)
    combine(status.st_ino)
    if status.st_mode & S_IFMT != S_IFDIR { combine([status.st_size, status.st_mtim.tv_sec, status.st_mtim.tv_nsec]) }
  }
}

/// A file that waits for its upload. It never fills the disk.
private final class StagedFile {
  private let path: String
  private let file: FileDescriptor
  private let check: () throws -> Void
  private var buffer: [UInt8] = []

  init(_ path: String, check: @escaping () throws -> Void) throws {
    self.path = path
    self.check = check
    file = try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
  }

  func append(_ bytes: some Collection<UInt8>) throws {
    buffer.append(contentsOf: bytes)
    if buffer.count >= 1 << 20 { try flush() }
  }

  func flush() throws {
    try check()
    if let space = DiskSpace(at: path), lseek(file.raw, 0, SEEK_CUR) > 16 << 20 ? space.isUnderPressure : space.isFull {
      throw APIError(.storageFull, "no room for a copy of the files that have changed (\(space.summary))")
    }
    try file.writeAll(buffer)
    buffer.removeAll(keepingCapacity: true)
  }

  /// - Parameter body: writes an archive to the function that it gets.
  func fill(_ body: (@escaping (UnsafeRawBufferPointer) -> Bool) throws -> Void) throws {
    var failure: (any Error)?
    do {
      try body { [self] bytes in
        do { try append(bytes) } catch { failure = error }
        return failure == nil
      }
      try flush()
    } catch {
      unlink(path)
      throw failure ?? error
    }
  }
}
