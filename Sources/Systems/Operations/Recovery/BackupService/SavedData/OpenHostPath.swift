import Archive
import BackupFormat
import ClusterAPI
import Glibc
import Model
import System

/// A directory or file of the node that stays open, so that no symbolic link can lead the daemon elsewhere. All calls
/// block.
final class OpenHostPath: Sendable {
  let path: String
  /// The name of the file in the open directory, or `nil` if the directory itself is meant.
  private let fileName: TreePath?
  private let descriptor: Int32
  private let isOnNetworkFileSystem: Bool

  /// Opens a path without symbolic links. It throws if the path could not be replaced by a copy later.
  init(_ path: String) throws {
    var status = stat()
    guard let tree = TreePath(path), lstat(path, &status) == 0 else { throw SystemError("open", path, errno: errno) }
    guard [S_IFDIR, S_IFREG].contains(status.st_mode & S_IFMT) else {
      throw APIError(.failedPrecondition, "it is neither a directory nor a file")
    }
    let mounts = try MountTable()
    let isFile = status.st_mode & S_IFMT == S_IFREG
    if let point = mounts.mountPoints.first(where: { $0.lies(in: path) && (isFile || $0 != path) }) {
      throw APIError(.failedPrecondition, "another file system is mounted at \(point)")
    }
    self.path = path
    fileName = isFile ? TreePath(ResourceName.leaf(path)) : nil
    isOnNetworkFileSystem = mounts.isNetworkFileSystem(status.st_dev)
    descriptor = try FileTree("/").open(isFile ? tree.parent : tree).release()
  }

  deinit { close(descriptor) }

  private var folder: String { "/proc/self/fd/\(descriptor)/." }

  /// Returns the copy of the path, which is not made yet.
  func copy(work: String) -> FolderCopy {
    var copy = FolderCopy(of: folder, onlyFile: fileName, work: work)
    if isOnNetworkFileSystem { copy.allowForNetworkFileSystem() }
    return copy
  }

  /// Removes the file, or everything in the directory but the temporary folder of a restore.
  func clear() throws {
    var entries = [fileName].compactMap(\.self)
    if fileName == nil {
      try FolderArchive.walk(folder) { entry, _, _ in
        if !HostPathRestore.isTemporary(entry.description) { entries.append(entry) }
        return false
      }
    }
    for entry in entries {
      let error = entry.withName { Files.removeTree($0, in: descriptor) }
      guard error == 0 else { throw SystemError("remove", "\(path)/\(entry)", errno: error) }
    }
  }

  /// Returns the resource under which the trash keeps a copy.
  func resource(uid: String, owner: String) -> Resource {
    var metadata = Metadata(name: path, owner: owner)
    metadata.uid = uid
    return Resource(kind: SavedData.hostPathKind, metadata: metadata, spec: [:])
  }
}
