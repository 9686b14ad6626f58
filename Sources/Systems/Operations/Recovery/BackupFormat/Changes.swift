import Archive
import Glibc
import Model
import System

/// The differences between a folder and the base snapshot, which restic has read while workloads were still writing.
///
/// `NAME.tar` holds all folders, and the files that have changed since the backup began. `NAME.list` names the other
/// files, each ended by a zero byte: `/PATH` for a file in the base snapshot, and `ARCHIVE/PATH` for a shared file,
/// which is a large file with several hard links that gets an archive of its own. All calls block.
public struct Changes: Sendable {
  /// The outcome of ``write(as:in:archived:check:)``.
  public struct Written: Sendable {
    /// The hash of ``survey(check:)`` for what was read.
    public var hash: Int
    /// The archives of shared files that the list refers to.
    public var shared: Set<String>
    public var unsaved: UnsavedPaths
  }

  /// The error for a file whose contents cannot be read, as on a failing disk. Without it, the folder can be archived.
  public struct UnreadableFile: Error {
    public var path: TreePath
    public var errno: Int32
  }

  /// The path of the folder.
  public var source: String
  /// Tells which files have changed since the backup began.
  public var detector: ChangeDetector
  /// The only entry of the folder that counts, or `nil` if all of them do.
  public var onlyFile: TreePath?
  /// The paths that are left out, as if they were not in the folder.
  public var skipped: Set<TreePath> = []
  /// The paths that the base snapshot does not have, including everything below them.
  public var missingFromBase: Set<TreePath> = []
  /// Folders up to this depth are never renamed.
  public var fixedDepth = 0

  public init(source: String, detector: ChangeDetector) {
    self.source = source
    self.detector = detector
  }

  /// Returns whether restic 0.14 would restore a file wrongly: a sparse file with its holes filled, or a symbolic link
  /// whose target is not UTF-8 with bytes replaced.
  public static func needsArchive(_ path: TreePath, _ status: stat, in folder: Int32) -> Bool {
    guard status.st_mode & S_IFMT == S_IFLNK else {
      let holeBytes = status.st_size - status.st_blocks * 512
      return holeBytes > 16 << 20
    }
    return String(validating: path.withName { FileTree.target(of: $0, in: folder) } ?? [], as: UTF8.self) == nil
  }

  func counts(_ path: TreePath) -> Bool { !skipped.contains(path) && path == onlyFile ?? path }

  /// Walks the folder without copying anything.
  ///
  /// - Returns: Whether there are any changes, and a hash that changes with every write.
  public func survey(check: @escaping () throws -> Void) throws -> (exist: Bool, hash: Int) {
    var exist = !missingFromBase.isEmpty || (onlyFile == nil && detector.hasChanged(source))
    var hasher = Hasher()
    // Only writing the archive reports what cannot be saved.
    let onSkip: FolderArchive.SkipHandler = { path, _ in exist = exist || counts(path) }
    try FolderArchive.walk(source, onSkip: onSkip) { path, status, _ in
      try check()
      guard counts(path) else { return false }
      exist = exist || detector.hasChanged(status)
      hasher.combine(path, status)
      return true
    }
    return (exist, hasher.finalize())
  }

  /// Writes `NAME.tar`, `NAME.list` and the archives of shared files into the folder `staging`.
  ///
  /// - Parameters:
  ///   - archived: The archives of shared files that this backup already has.
  ///   - check: Called often. It throws to end the work.
  /// - Throws: ``UnreadableFile`` if the contents of one file cannot be read.
  public func write(as name: String, in staging: String, archived: Set<String>, check: @escaping () throws -> Void)
    throws -> Written
  {
    let archive = try StagedFile("\(staging)/\(name).tar", check: check)
    let list = try StagedFile("\(staging)/\(name).list", check: check)
    var hasher = Hasher()
    var shared: Set<String> = []
    // This stack has one element for each folder above the current entry.
    var ancestors = [(hasChanged: detector.hasChanged(source), isNew: missingFromBase.contains(.top))]
    var unsaved = UnsavedPaths()
    var currentPath = TreePath.top
    let select: FolderArchive.Selection = { path, status, folder in
      try check()
      guard counts(path), status.st_mode & S_IFMT != S_IFSOCK else { return false }
      currentPath = path
      hasher.combine(path, status)
      ancestors.removeLast(ancestors.count - path.depth)
      let parent = ancestors[path.depth - 1]
      let hasChanged = detector.hasChanged(status)
      let isNew = parent.isNew || missingFromBase.contains(path)
      if status.st_mode & S_IFMT == S_IFDIR {
        // Renaming a folder changes it and its parent, but none of its files.
        let mayBeRenamed = hasChanged && parent.hasChanged && path.depth > fixedDepth
        ancestors.append((hasChanged, isNew || mayBeRenamed))
        return true
      }
      var sharedArchive = ""
      if hasChanged || isNew {
        guard status.st_mode & S_IFMT == S_IFREG else { return true }
        if hasChanged, status.st_mtim.tv_sec >= detector.since { Self.touch(path, status, in: folder) }
        guard status.st_nlink > 1, status.st_size >= 1 << 20 else { return true }
        sharedArchive =
          "shared-\(status.st_dev)-\(status.st_ino)-\(status.st_mtim.tv_sec)-\(status.st_mtim.tv_nsec).tar"
        if shared.insert(sharedArchive).inserted, !archived.contains(sharedArchive) {
          try Self.archive(path, in: folder, to: StagedFile("\(staging)/\(sharedArchive)", check: check))
        }
      }
      try list.append(Array(sharedArchive.utf8) + [UInt8(ascii: "/")] + path.bytes + [0])
      return false
    }
    let onSkip: FolderArchive.SkipHandler = { path, number in if counts(path) { unsaved.add(path, errno: number) } }
    do {
      try archive.fill { try FolderArchive.write(source, selecting: select, onSkip: onSkip, to: $0) }
    } catch let error as TarError {
      try check()
      throw try readError(of: currentPath, check: check).map { UnreadableFile(path: currentPath, errno: $0) } ?? error
    }
    try list.flush()
    return Written(hash: hasher.finalize(), shared: shared, unsaved: unsaved)
  }

  /// Reads a file to its end, and returns the number of the error that this gives, if any.
  private func readError(of path: TreePath, check: () throws -> Void) throws -> Int32? {
    guard let folder = try? FileTree(source).open(path.parent).release() else { return nil }
    defer { close(folder) }
    var status = stat()
    let isRegular =
      path.withName { fstatat(folder, $0, &status, AT_SYMLINK_NOFOLLOW) } == 0 && status.st_mode & S_IFMT == S_IFREG
    guard isRegular else { return nil }
    let file = path.withName { openat(folder, $0, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC) }
    guard file >= 0 else { return errno == ENOENT || errno == ELOOP ? nil : errno }
    defer { close(file) }
    var buffer = [UInt8](repeating: 0, count: 1 << 20)
    while case let count = read(file, &buffer, buffer.count), count != 0 {
      if count < 0 { return errno }
      try check()
    }
    return nil
  }

  /// Updates a file's change time, which keeps the next backup from treating the base snapshot's copy as current. This
  /// is needed because only the first write to a mapped page updates the times of a file.
  private static func touch(_ path: TreePath, _ status: stat, in folder: Int32) {
    // This is UTIME_OMIT, which leaves the modification time as it is.
    let omitted = timespec(tv_sec: 0, tv_nsec: (1 << 30) - 2)
    _ = path.withName { utimensat(folder, $0, [status.st_atim, omitted], AT_SYMLINK_NOFOLLOW) }
  }

  /// Writes a tar archive whose only entry, `file`, is the file at `path`.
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
  /// Hashes an entry. The times of a folder are left out, since they also change with entries that are skipped.
  fileprivate mutating func combine(_ path: TreePath, _ status: stat) {
    if status.st_mode & S_IFMT == S_IFSOCK { return }
    combine(path)
    combine(status.st_ino)
    if status.st_mode & S_IFMT != S_IFDIR { combine([status.st_size, status.st_mtim.tv_sec, status.st_mtim.tv_nsec]) }
  }
}

/// A buffered file that is written for a later upload. Writing fails before it would fill the disk.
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
    if let space = DiskSpace(at: path) {
      // A small file may still be written while the disk is nearly full.
      let isLarge = lseek(file.raw, 0, SEEK_CUR) > 16 << 20
      let lacksRoom = isLarge ? space.isUnderPressure : space.isFull
      if lacksRoom {
        throw APIError(.storageFull, "no room for a copy of the files that have changed (\(space.summary))")
      }
    }
    try file.writeAll(buffer)
    buffer.removeAll(keepingCapacity: true)
  }

  /// Writes the whole file, and removes it if that fails.
  ///
  /// - Parameter body: Writes an archive to the function that it is given.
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
