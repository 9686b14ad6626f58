import Glibc

extension FileTree {
  /// Gives the status of all that is at or below a path on its file system, while others change it. It has one folder open
  /// at a time, so that no depth hides anything.
  public static func visit(_ path: String, _ body: (stat) -> Void) {
    var top = stat()
    guard lstat(path, &top) == 0 else { return }
    body(top)
    let flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC
    var here = Glibc.open(path, flags)
    guard here >= 0 else { return }
    defer { close(here) }
    var levels = [(inode: top.st_ino, folders: list(here, device: top.st_dev, body))]
    while !levels.isEmpty {
      var status = stat()
      if let name = levels[levels.count - 1].folders.popLast() {
        guard case let inner = openat(here, name, flags), inner >= 0 else { continue }
        close(exchange(&here, with: inner))
        fstat(here, &status)
        levels.append((status.st_ino, list(here, device: top.st_dev, body)))
      } else {
        levels.removeLast()
        let outer = openat(here, "..", flags)
        close(exchange(&here, with: outer))
        // The folder has been moved; the next visit finds it.
        guard fstat(here, &status) == 0, status.st_ino == levels.last?.inode else { return }
      }
    }
  }

  /// - Returns: the names of the folders in it.
  private static func list(_ folder: Int32, device: dev_t, _ body: (stat) -> Void) -> [[CChar]] {
    guard let stream = fdopendir(fcntl(folder, F_DUPFD_CLOEXEC, 0)) else { return [] }
    defer { closedir(stream) }
    var folders: [[CChar]] = []
    while let entry = readdir(stream) {
      withName(of: entry) { name in
        var status = stat()
        // The file of a volume with a size is counted, not what is mounted from it.
        guard !isSelfOrParent(name), fstatat(folder, name, &status, AT_SYMLINK_NOFOLLOW) == 0, status.st_dev == device
        else { return }
        body(status)
        if status.st_mode & S_IFMT == S_IFDIR {
          folders.append(Array(UnsafeBufferPointer(start: name, count: strlen(name) + 1)))
        }
      }
    }
    return folders
  }
}
