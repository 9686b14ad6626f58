import CArchive
import CLinux
import Glibc
import System

/// A folder that is filled under names from outside.
///
/// The kernel resolves every path beneath the folder and without symbolic links (openat2(2)), so that nothing outside of it
/// is reached, whatever was created before. Not for use by several threads.
public final class FileTree {
  public enum Kind: Sendable, Equatable {
    case folder, symbolicLink
    /// What hides a file of the layers below in overlayfs.
    case whiteout
    case other
  }

  private let top: FileDescriptor
  /// Folders that were used last, the latest at the end: an archive names the files of a folder one after the other, and
  /// then returns to the folder above.
  private var recent: [(path: TreePath, descriptor: Int32)] = []
  private static let recentMax = 8
  /// Whether files get exactly the mode they are created with.
  private let hasNoUmask: Bool
  /// Only root can give files to other users; without root all belong to the daemon's user.
  public let keepsOwners = clinux_file_user() == 0

  /// - Parameter clearsUmask: saves a system call for each file. The calling thread has no umask afterwards, so that it
  ///   must have been started for this work; other threads keep theirs.
  public init(_ path: String, clearsUmask: Bool = false) throws(SystemError) {
    top = try FileDescriptor.directory(path)
    hasNoUmask = clearsUmask && unshare(carchive_own_umask) == 0
    if hasNoUmask { umask(0) }
  }

  deinit { forget() }

  private func forget() {
    for folder in recent { close(folder.descriptor) }
    recent = []
  }

  /// The folder that holds `path`; valid until the next call.
  private func parent(of path: TreePath) throws(SystemError) -> Int32 {
    if path.depth <= 1 { return top.raw }
    if let index = recent.lastIndex(where: { path.isDirectly(in: $0.path) }) {
      if index < recent.count - 1 { recent.append(recent.remove(at: index)) }
      return recent[recent.count - 1].descriptor
    }
    let folder = path.parent
    let descriptor = try open(folder)
    if recent.count == Self.recentMax { close(recent.removeFirst().descriptor) }
    recent.append((folder, descriptor.release()))
    return recent[recent.count - 1].descriptor
  }

  /// Opens a folder for reading.
  public func open(_ folder: TreePath) throws(SystemError) -> FileDescriptor {
    let opened = folder.withPath { clinux_open_beneath(top.raw, $0, O_RDONLY | O_DIRECTORY, 0) }
    guard opened >= 0 else { throw SystemError("open", folder.description, errno: -opened) }
    return FileDescriptor(owning: opened)
  }

  /// Makes a system call with the folder that holds `path` and the name in it.
  @discardableResult
  private func call(
    _ call: String, _ path: TreePath, _ body: (Int32, UnsafePointer<CChar>) -> Int32
  ) throws(SystemError) -> Int32 {
    let folder = try parent(of: path)
    let result = path.withName { body(folder, $0) }
    guard result >= 0 else { throw SystemError(call, path.description, errno: errno) }
    return result
  }

  // MARK: Create

  /// Creates a folder; its attributes come with ``apply(_:to:_:createdMode:)``.
  public func makeFolder(_ path: TreePath, mode: UInt32) throws(SystemError) {
    try call("mkdir", path) { mkdirat($0, $1, mode) }
  }

  /// Creates a file that does not exist, for writing.
  public func makeFile(_ path: TreePath, mode: UInt32) throws(SystemError) -> FileDescriptor {
    let flags = O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC
    return FileDescriptor(owning: try call("create", path) { openat($0, $1, flags, mode) })
  }

  /// - Parameter target: what the link contains; it is not followed here.
  public func makeSymbolicLink(
    _ path: TreePath, to target: [UInt8], _ attributes: FileAttributes
  ) throws(SystemError) {
    let target = target.map { CChar(bitPattern: $0) } + [0]
    try call("symlink", path) { symlinkat(target, $0, $1) }
    try applyWithoutOpening(attributes, path)
  }

  public func makeFIFO(_ path: TreePath, _ attributes: FileAttributes) throws(SystemError) {
    try call("mkfifo", path) { mknodat($0, $1, S_IFIFO | attributes.mode & 0o777, 0) }
    try applyWithoutOpening(attributes, path)
  }

  /// - Parameter existing: a file of this tree, not a folder.
  public func makeHardLink(_ path: TreePath, to existing: TreePath) throws(SystemError) {
    // Opened rather than taken from `recent`, where the next call may close it.
    let folder = try open(existing.parent)
    try call("link", path) { new, name in existing.withName { linkat(folder.raw, $0, new, name, 0) } }
  }

  /// Hides the file of that name in the layers below (overlayfs.rst).
  public func makeWhiteout(_ path: TreePath) throws(SystemError) {
    try call("mknod", path) { mknodat($0, $1, S_IFCHR, 0) }
  }

  // MARK: Attributes

  /// Gives a file or folder its owner, mode, extended attributes and time, in the only order in which all last.
  ///
  /// - Parameter createdMode: the mode with which it was created.
  public func apply(
    _ attributes: FileAttributes, to file: borrowing FileDescriptor, _ path: TreePath, createdMode: UInt32
  ) throws(SystemError) {
    func check(_ result: Int32, _ call: String) throws(SystemError) {
      if result != 0 { throw SystemError(call, path.description, errno: errno) }
    }
    if isForeign(attributes) { try check(fchown(file.raw, attributes.user, attributes.group), "chown") }
    // A change of the owner clears the set-id bits.
    if !hasNoUmask || attributes.mode != createdMode { try check(fchmod(file.raw, attributes.mode), "chmod") }
    // Without root, even the owner needs the permission to write for this.
    let unlocks = !keepsOwners && !attributes.extended.isEmpty && attributes.mode & S_IWUSR == 0
    if unlocks { try check(fchmod(file.raw, attributes.mode | S_IWUSR), "chmod") }
    for attribute in attributes.extended {
      let result = fsetxattr(file.raw, attribute.name, attribute.value, attribute.value.count, 0)
      // Some file systems have no attributes of users; capabilities of programs need root.
      if result != 0, (errno == ENOTSUP && attribute.name.hasPrefix("user.")) || (errno == EPERM && !keepsOwners) {
        continue
      }
      try check(result, "setxattr")
    }
    if unlocks { try check(fchmod(file.raw, attributes.mode), "chmod") }
    try check(futimens(file.raw, times(attributes)), "utimens")
  }

  /// Makes overlayfs hide what the layers below have in the same folder. It reads the second attribute where a daemon
  /// without root has mounted it.
  public func hideLower(_ folder: borrowing FileDescriptor, _ path: TreePath) throws(SystemError) {
    if fsetxattr(folder.raw, "trusted.overlay.opaque", "y", 1, 0) == 0 { return }
    if errno == EPERM, fsetxattr(folder.raw, "user.overlay.opaque", "y", 1, 0) == 0 { return }
    throw SystemError("setxattr", path.description, errno: errno)
  }

  /// The same for what cannot be opened, or must not be.
  private func applyWithoutOpening(_ attributes: FileAttributes, _ path: TreePath) throws(SystemError) {
    if isForeign(attributes) {
      try call("chown", path) { fchownat($0, $1, attributes.user, attributes.group, AT_SYMLINK_NOFOLLOW) }
    }
    try call("utimens", path) { utimensat($0, $1, times(attributes), AT_SYMLINK_NOFOLLOW) }
  }

  private func isForeign(_ attributes: FileAttributes) -> Bool {
    keepsOwners && (attributes.user != 0 || attributes.group != 0)
  }

  private func times(_ attributes: FileAttributes) -> [timespec] {
    let time = timespec(tv_sec: Int(attributes.seconds), tv_nsec: Int(attributes.nanoseconds))
    return [time, time]
  }

  /// Waits until everything that was written to the file system of `path` is on the disk.
  public static func syncFileSystem(of path: String) throws(SystemError) {
    let folder = try FileDescriptor.directory(path)
    if syncfs(folder.raw) != 0 { throw SystemError("sync", path, errno: errno) }
  }

  // MARK: Look and remove

  /// What is there; `nil`: nothing.
  public func kind(of path: TreePath) throws(SystemError) -> Kind? {
    var status = stat()
    do throws(SystemError) {
      try call("stat", path) { fstatat($0, $1, &status, AT_SYMLINK_NOFOLLOW) }
    } catch {
      if error.errno == ENOENT { return nil }
      throw error
    }
    switch status.st_mode & S_IFMT {
    case S_IFDIR: return .folder
    case S_IFLNK: return .symbolicLink
    case S_IFCHR where status.st_rdev == 0: return .whiteout
    default: return .other
    }
  }

  /// Whether ``hideLower(_:_:)`` was called for a folder.
  public func isOpaque(_ folder: TreePath) throws(SystemError) -> Bool {
    let descriptor = try open(folder)
    var value: UInt8 = 0
    return ["trusted", "user"].contains { fgetxattr(descriptor.raw, "\($0).overlay.opaque", &value, 1) == 1 }
  }

  /// What a symbolic link contains.
  public func target(of link: TreePath) throws(SystemError) -> [UInt8] {
    var target: [UInt8] = []
    try call("readlink", link) { folder, name in
      guard let found = Self.target(of: name, in: folder) else { return -1 }
      target = found
      return 0
    }
    return target
  }

  /// - Returns: `nil` and sets `errno` if there is no link.
  public static func target(of name: UnsafePointer<CChar>, in folder: Int32) -> [UInt8]? {
    var target = [CChar](repeating: 0, count: Int(PATH_MAX))
    let count = readlinkat(folder, name, &target, target.count)
    return count < 0 ? nil : target.prefix(count).map { UInt8(bitPattern: $0) }
  }

  /// Removes a file, or a folder with its contents.
  public func remove(_ path: TreePath) throws(SystemError) {
    forget()
    let folder = try parent(of: path)
    let error = path.withName { Files.removeTree($0, in: folder) }
    if error != 0 { throw SystemError("remove", path.description, errno: error) }
  }

  static func withName<Result>(
    of entry: UnsafeMutablePointer<dirent>, _ body: (UnsafePointer<CChar>) -> Result
  ) -> Result {
    withUnsafePointer(to: &entry.pointee.d_name) {
      body(UnsafeRawPointer($0).assumingMemoryBound(to: CChar.self))
    }
  }

  static func isSelfOrParent(_ name: UnsafePointer<CChar>) -> Bool {
    strcmp(name, ".") == 0 || strcmp(name, "..") == 0
  }
}
