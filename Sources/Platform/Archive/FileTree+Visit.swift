import Glibc

extension FileTree {
  /// Calls `body` with the status of every file at or below `path` on the same file system. Others may change the tree
  /// meanwhile.
  ///
  /// Only one folder is open at a time, so that deep nesting cannot hide files by using up descriptors.
  public static func visit(_ path: String, _ body: (stat) -> Void) {
    var root = stat()
    guard lstat(path, &root) == 0 else { return }
    body(root)
    let flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC
    var current = Glibc.open(path, flags)
    guard current >= 0 else { return }
    defer { close(current) }
    var levels = [(inode: root.st_ino, folders: list(current, device: root.st_dev, body))]
    while !levels.isEmpty {
      var status = stat()
      if let name = levels[levels.count - 1].folders.popLast() {
        guard case let child = openat(current, name, flags), child >= 0 else { continue }
        close(exchange(&current, with: child))
        fstat(current, &status)
        levels.append((status.st_ino, list(current, device: root.st_dev, body)))
      } else {
        levels.removeLast()
        let parent = openat(current, "..", flags)
        close(exchange(&current, with: parent))
        // If the parent is not the expected one, the folder has been moved. The next visit finds it in its new place.
        guard fstat(current, &status) == 0, status.st_ino == levels.last?.inode else { return }
      }
    }
  }

  /// Calls `body` for each entry of a folder, and returns the names of its subfolders.
  private static func list(_ folder: Int32, device: dev_t, _ body: (stat) -> Void) -> [[CChar]] {
    guard let stream = fdopendir(fcntl(folder, F_DUPFD_CLOEXEC, 0)) else { return [] }
    defer { closedir(stream) }
    var folders: [[CChar]] = []
    while let entry = readdir(stream) {
      withName(of: entry) { name in
        var status = stat()
        // Mount points are skipped: a volume with a size is counted by its image file, not by its mounted contents.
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
