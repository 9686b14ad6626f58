import Archive
import Bytes
import Crypto
import Glibc
import Model
import System

/// Puts a directory or file from a backup into its place on the host. It never replaces a file, and all calls block.
///
/// The files are collected in a temporary folder on the target's file system, where no workload can reach them, and are
/// then renamed.
public final class HostPathRestore: Sendable {
  private static let workPrefix = ".aether-restore-"

  /// The absolute path of the result, without symbolic links.
  public let target: TreePath
  /// The folder in which the temporary one is.
  private let workParent: TreePath
  private let workName: String
  private let workDescriptor: Int32

  /// The empty folder that ``Download/fetchHostPath(_:into:_:)`` fills. The path stays valid even if somebody renames
  /// the folders above it.
  public var output: String { "/proc/\(getpid())/fd/\(workDescriptor)/output" }

  /// Creates the temporary folder.
  ///
  /// - Parameters:
  ///   - writable: The host paths that running workloads can write to.
  ///   - reserved: The daemon's own folders, in which the target must not be.
  ///   - mustBeVacant: Whether to refuse a target that has files now. It must have none at ``commit()`` in any case.
  public init(target path: String, writable: [String], reserved: [String], mustBeVacant: Bool = true) throws {
    target = try Self.resolve(path, writable: writable)
    if let folder = reserved.first(where: target.absolute.lies) {
      throw APIError(.failedPrecondition, "\(path) is in \(folder), which belongs to the daemon")
    }
    guard !mustBeVacant || Self.isVacant(target.absolute) else {
      throw APIError(.alreadyExists, "\(path) exists and is not an empty directory; move it away, or use --as PATH")
    }
    workParent = try Self.workParent(for: target, writable: writable)
    workName = Self.workPrefix + Hex.encode(Digest.sha256(target.bytes).prefix(8))
    let parent = try FileTree("/").open(workParent)
    // A restore that was killed has left its folder behind.
    _ = Files.removeTree(workName, in: parent.raw)
    guard mkdirat(parent.raw, workName, 0o700) == 0 else {
      throw SystemError("create a folder in", workParent.absolute, errno: errno)
    }
    workDescriptor = openat(parent.raw, workName, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    var status = stat()
    let isPrivate = fstat(workDescriptor, &status) == 0 && status.st_uid == geteuid() && status.st_mode & 0o077 == 0
    guard isPrivate, mkdirat(workDescriptor, "output", 0o700) == 0 else {
      throw APIError(.failedPrecondition, "cannot create a private folder in \(workParent.absolute)")
    }
  }

  deinit { close(workDescriptor) }

  /// Returns whether a restore can go to a path: nothing is there, or an empty directory.
  public static func isVacant(_ path: String) -> Bool {
    var status = stat()
    guard lstat(path, &status) == 0 else { return errno == ENOENT }
    guard status.st_mode & S_IFMT == S_IFDIR, let names = try? Files.names(in: path) else { return false }
    return names.allSatisfy { $0 == "lost+found" || isTemporary($0) }
  }

  /// Returns whether a name is that of a restore's temporary folder.
  public static func isTemporary(_ name: String) -> Bool { name.hasPrefix(workPrefix) }

  /// Resolves the symbolic links in the part of a path that exists. It refuses links that others may have made.
  private static func resolve(_ path: String, writable: [String]) throws -> TreePath {
    guard path.hasPrefix("/"), let declared = TreePath(path), !declared.isTop else {
      throw APIError.invalid("path", "is \"\(path.prefix(80))\"", accepted: "an absolute path without ..")
    }
    let existing = declared.lineage.last { HostPath(at: $0.absolute) != nil } ?? .top
    guard let found = UserFolders().protectedTarget(of: existing.absolute),
      !writable.contains(where: found.hasLink(leadingOutOf:)),
      let resolved = TreePath(Array((found.real + "/").utf8) + declared.bytes.dropFirst(existing.bytes.count))
    else {
      throw APIError(
        .failedPrecondition,
        "\(path) has a symbolic link that a user or a workload can change; restore to a path without that link")
    }
    return resolved
  }

  /// Returns the nearest folder at or above the target that is on the same mount, and that no workload can write to.
  private static func workParent(for target: TreePath, writable: [String]) throws -> TreePath {
    var folder = target.lineage.last { Files.isDirectory($0.absolute) } ?? .top
    func isReachable(_ folder: TreePath) -> Bool {
      // A workload that can write to the whole host gains nothing from reaching the folder.
      writable.contains { $0 != "/" && folder.absolute.lies(in: $0) }
    }
    while isReachable(folder) || folder == target, !folder.isTop, isOnSameMount(folder, as: folder.parent) {
      folder = folder.parent
    }
    guard !isReachable(folder) else {
      throw APIError(.failedPrecondition, "a workload can write to \(folder.absolute); stop it during the restore")
    }
    return folder
  }

  private static func isOnSameMount(_ first: TreePath, as second: TreePath) -> Bool {
    var firstStatus = stat()
    var secondStatus = stat()
    guard stat(first.absolute, &firstStatus) == 0, stat(second.absolute, &secondStatus) == 0 else { return false }
    // Renaming `.` always fails, but the kernel first checks that both paths are on one mount.
    let crossesMounts = rename(first.absolute + "/.", second.absolute + "/.") != 0 && errno == EXDEV
    return firstStatus.st_dev == secondStatus.st_dev && !crossesMounts
  }

  /// Moves the downloaded directory or file to the target, and creates the directories above it that are missing.
  public func commit() throws {
    try FileTree.syncFileSystem(of: output)
    let root = try FileTree("/")
    for folder in target.parent.lineage where try root.kind(of: folder) == nil {
      // The download has a folder with the original's owner and mode, unless the target is deeper than the original.
      let parent = try root.open(folder.parent)
      let wasMoved = folder.withName { renameat(AT_FDCWD, "\(output)/\(folder.depth)", parent.raw, $0) } == 0
      if !wasMoved { try root.makeFolder(folder, mode: 0o755) }
    }
    let restored = "\(output)/\(Download.restoredName)"
    if try root.kind(of: target) == .folder, try FileTree(output).kind(of: Self.restoredPath) == .folder {
      try fill(root.open(target), from: restored)
    } else {
      let source = try FileDescriptor.directory(output)
      let parent = try root.open(target.parent)
      try move(Self.restoredPath, in: source.raw, to: target, in: parent.raw)
    }
    try FileTree.syncFileSystem(of: output)
  }

  private static let restoredPath = TreePath(Download.restoredName) ?? .top

  /// Moves the contents of a folder into an empty directory, which stays since it may be a mount point or be mounted.
  private func fill(_ directory: consuming FileDescriptor, from folder: String) throws {
    guard Self.isVacant("/proc/self/fd/\(directory.raw)/.") else { throw occupied }
    let source = try FileDescriptor.directory(folder)
    let attributes = try FileAttributes(of: source)
    var entries: [TreePath] = []
    try FolderArchive.walk(folder) { path, _, _ in
      entries.append(path)
      return false
    }
    for entry in entries { try move(entry, in: source.raw, to: entry, in: directory.raw) }
    var status = stat()
    fstat(source.raw, &status)
    // `apply` expects a new folder, which already belongs to this user.
    _ = fchown(directory.raw, status.st_uid, status.st_gid)
    try FileTree("/").apply(attributes, to: directory, target, createdMode: 0)
  }

  /// Renames an entry, unless that would replace a file.
  private func move(_ source: TreePath, in sourceFolder: Int32, to new: TreePath, in newFolder: Int32) throws {
    let error = source.withName { sourceName in
      new.withName { newName -> Int32 in
        // Unlike renaming, linking never replaces anything. It fails for folders, and on some file systems.
        if linkat(sourceFolder, sourceName, newFolder, newName, 0) == 0 { return 0 }
        var status = stat()
        let isTaken = fstatat(newFolder, newName, &status, AT_SYMLINK_NOFOLLOW) == 0
        if isTaken, status.st_mode & S_IFMT != S_IFDIR { return EEXIST }
        return renameat(sourceFolder, sourceName, newFolder, newName) == 0 ? 0 : errno
      }
    }
    if [EEXIST, ENOTEMPTY, EISDIR].contains(error) { throw occupied }
    if error != 0 { throw SystemError("restore", target.absolute, errno: error) }
  }

  private var occupied: APIError {
    APIError(.alreadyExists, "something else is at \(target.absolute), and is not replaced; use --as PATH")
  }

  /// Removes the temporary folder. It must be called whether or not the restore has succeeded.
  public func cleanUp() {
    guard let parent = try? FileTree("/").open(workParent).release() else { return }
    _ = Files.removeTree(workName, in: parent)
    close(parent)
  }
}

extension TreePath {
  /// The path as one that starts at the root of the host.
  public var absolute: String { "/" + String(decoding: bytes, as: UTF8.self) }
}
