import Archive
import Glibc
import Model
import System

extension Manifest {
  /// Finds a path among the host paths of the backup, or below one of them.
  ///
  /// - Returns: The host path that holds it, and the path without the symbolic links that workloads used.
  public func hostPath(holding path: String) -> (hostPath: Folder, realPath: String)? {
    for hostPath in hostPaths {
      for name in [hostPath.path] + hostPath.aliases where path.lies(in: name) {
        return (hostPath, hostPath.path + String(decoding: path.utf8.dropFirst(name.utf8.count), as: UTF8.self))
      }
    }
    return nil
  }
}

extension Download {
  /// The name that ``fetchHostPath(_:into:_:)`` gives to the directory or file.
  public static let restoredName = "restored"

  /// Downloads a directory or file of the host.
  ///
  /// - Parameter output: An empty folder. It gets the entry ``restoredName``, and for each directory above the path an
  ///   empty one with its owner and mode, which is named after its depth.
  public func fetchHostPath(_ path: String, into output: String, _ report: @escaping Restic.ProgressHandler)
    async throws
  {
    let missing = APIError(.notFound, "backup \(snapshot.run.id) of \(snapshot.host) has no \(path)")
    guard let (hostPath, realPath) = manifest.hostPath(holding: path), let absolute = TreePath(realPath),
      let wanted = TreePath(Array(realPath.utf8.dropFirst(hostPath.source.utf8.count)))
    else { throw missing }
    var download = self
    download.folder = output + "/download"
    try await download.fetch(realPath, in: hostPath, report)
    report("unpacking")
    try await Thread.attempt(name: "restore") { [download] in
      for parent in absolute.parent.lineage { try download.copyAttributes(ofFolder: parent, to: output) }
      do {
        try download.extract(wanted, of: hostPath, to: "\(output)/\(Self.restoredName)")
      } catch let error as SystemError where wanted != .top && [ENOENT, ENOTDIR, ELOOP].contains(error.errno) {
        throw missing
      }
      try Files.removeTree(download.folder)
    }
    for description in hostPath.unsaved {
      report(Restic.warningPrefix + "the backup of \(hostPath.path) lacks \(description)")
    }
  }

  /// Creates an empty folder in `output` with the owner and mode that a folder has in the base snapshot.
  private func copyAttributes(ofFolder folder: TreePath, to output: String) throws {
    guard let original = try? FileTree(baseRoot).open(folder).release() else { return }
    defer { close(original) }
    var status = stat()
    let copy = "\(output)/\(folder.depth)"
    guard fstat(original, &status) == 0, mkdir(copy, 0o700) == 0 else { throw SystemError("mkdir", copy, errno: errno) }
    // Without root, the owner cannot be changed.
    _ = chown(copy, status.st_uid, status.st_gid)
    chmod(copy, status.st_mode & 0o7777)
  }
}
