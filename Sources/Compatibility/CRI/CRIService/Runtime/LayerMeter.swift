import Glibc
import System

/// Counts what containers have written, one at a time. Their folders change meanwhile, and no link is followed.
actor LayerMeter {
  /// Each level takes a descriptor.
  private static let depthMax = 512

  private nonisolated let executor = QueueExecutor("cri-layers")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  func measure(_ path: String) -> (bytes: UInt64, files: UInt64) {
    var (bytes, files) = (0.0, 0.0)
    var open = opendir(path).map { [$0] } ?? []
    while let folder = open.last {
      guard let entry = readdir(folder) else {
        closedir(open.removeLast())
        continue
      }
      // Names are bytes, which need not be text.
      withUnsafePointer(to: &entry.pointee.d_name) { pointer in
        let name = UnsafeRawPointer(pointer).assumingMemoryBound(to: CChar.self)
        var status = stat()
        guard strcmp(name, ".") != 0, strcmp(name, "..") != 0,
          fstatat(dirfd(folder), name, &status, AT_SYMLINK_NOFOLLOW) == 0
        else { return }
        let isFolder = status.st_mode & S_IFMT == S_IFDIR
        // Each name of a file counts for its share.
        let share = isFolder ? 1 : 1 / Double(max(1, status.st_nlink))
        bytes += Double(status.st_blocks) * 512 * share
        files += share
        guard isFolder, open.count < Self.depthMax else { return }
        let raw = openat(dirfd(folder), name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
        guard raw >= 0 else { return }
        if let inner = fdopendir(raw) { open.append(inner) } else { close(raw) }
      }
    }
    return (UInt64(bytes.rounded()), UInt64(files.rounded()))
  }
}
