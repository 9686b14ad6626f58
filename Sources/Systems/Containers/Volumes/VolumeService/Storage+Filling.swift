import Archive
import Glibc
import System

/// Gives an empty volume what an image has at its mount point.
extension Storage {
  /// It has had contents, and is never filled again.
  private var filledMark: String { folder + "/filled" }
  /// It has the owner and mode of an image's empty directory; another image may still fill it.
  private var ownedMark: String { folder + "/owned" }
  /// The complete copy, until all of it has been moved to `data`.
  private var copy: String { files + "/copy" }

  var isFilled: Bool { Files.exists(filledMark) }

  func markFilled() throws(SystemError) { try Files.replace(filledMark, with: [], durable: true) }

  /// - Parameter layers: of the image, topmost first.
  func fill(from layers: [String], at target: String) throws {
    if Files.exists(filledMark) { return }
    if !Files.exists(copy) {
      guard try Files.names(in: data).isEmpty else { return try markFilled() }
      guard let directory = try ImageDirectory(target, in: layers) else { return }
      let partial = copy + ".new"
      try Files.removeTree(partial)
      try Files.makeDirectory(partial, mode: 0o700)
      do {
        try directory.copy(to: partial, through: folder + "/layer.tar")
        if try Files.names(in: partial).isEmpty { return try takeOwner(of: partial) }
        try FileTree.syncFileSystem(of: partial)
        guard rename(partial, copy) == 0 else { throw SystemError("rename", partial, errno: errno) }
      } catch {
        try Files.removeTree(partial)
        throw error
      }
    }
    try finishFilling()
  }

  private func takeOwner(of empty: String) throws(SystemError) {
    if !Files.exists(ownedMark) {
      try applyAttributes(of: empty)
      try Files.replace(ownedMark, with: [], durable: true)
    }
    try Files.removeTree(empty)
  }

  private func applyAttributes(of directory: String) throws(SystemError) {
    let (tree, attributes) = (try FileTree(data), try FileAttributes(of: try .directory(directory)))
    let top = try tree.open(.top)
    // The tree takes a file for root's, as a new one is.
    if geteuid() == 0, fchown(top.raw, 0, 0) != 0 { throw SystemError("chown", data, errno: errno) }
    try tree.apply(attributes, to: top, .top, createdMode: .max)
    guard fsync(top.raw) == 0 else { throw SystemError("fsync", data, errno: errno) }
  }

  /// Moves the entries one by one, since other cells may have `data` mounted already.
  func finishFilling() throws(SystemError) {
    guard let stream = opendir(copy) else {
      if errno == ENOENT { return }
      throw SystemError("open", copy, errno: errno)
    }
    defer { closedir(stream) }
    let target = try FileDescriptor.directory(data)
    while let entry = readdir(stream) {
      let name = withUnsafeBytes(of: &entry.pointee.d_name) { $0.prefix { $0 != 0 }.map(CChar.init(bitPattern:)) + [0] }
      var status = stat()
      // Such as `.` and `..`, and what a cell has written meanwhile.
      if fstatat(target.raw, name, &status, AT_SYMLINK_NOFOLLOW) == 0 { continue }
      guard renameat(dirfd(stream), name, target.raw, name) == 0 else { throw SystemError("fill", data, errno: errno) }
    }
    try applyAttributes(of: copy)
    try markFilled()
    try Files.removeTree(copy)
  }
}
