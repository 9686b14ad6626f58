import Glibc

extension Files {
  /// The depth at which `removeTree` stops descending, and moves a folder up instead.
  private static let removalDepthMax = 64

  /// Removes a file, or a directory with its contents, whose names need not be UTF-8. It follows no symbolic link, and fails
  /// with EBUSY at a mount point without entering it. A missing path is not an error.
  public static func removeTree(_ path: String) throws(SystemError) {
    let error = removeTree(path, in: AT_FDCWD)
    if error != 0 { throw SystemError("remove", path, errno: error) }
  }

  /// Removes the entry `name` of an open folder, with its contents.
  ///
  /// A cell can nest folders so deeply that neither descriptors nor the stack would suffice. Folders below a certain
  /// depth are therefore moved up into the outermost folder, which is then read again.
  ///
  /// - Returns: 0 on success, or an error number.
  public static func removeTree(_ name: UnsafePointer<CChar>, in folder: Int32) -> Int32 {
    var hasMoved = false
    while true {
      let error = remove(name, in: folder, depth: 0, outermost: -1, &hasMoved)
      guard error == ENOTEMPTY, exchange(&hasMoved, with: false) else { return error }
    }
  }

  /// Makes one pass over a tree, and sets `hasMoved` if it moved a folder up. Returns 0 or an error number.
  private static func remove(
    _ name: UnsafePointer<CChar>, in folder: Int32, depth: Int, outermost: Int32, _ hasMoved: inout Bool
  ) -> Int32 {
    func unlink(_ flags: Int32) -> Int32 { unlinkat(folder, name, flags) == 0 || errno == ENOENT ? 0 : errno }
    var error = unlink(0)
    guard error == EISDIR else { return error }
    error = unlink(AT_REMOVEDIR)
    guard error == ENOTEMPTY || error == EEXIST else { return error }
    // Without root, a folder that its owner cannot write to cannot be emptied.
    if geteuid() != 0 { fchmodat(folder, name, 0o700, 0) }
    if depth == removalDepthMax {
      hasMoved = true
      return renameat(folder, name, outermost, ".deep-\(UInt64.random(in: 0 ... .max))") == 0 ? 0 : errno
    }
    let directory = openat(folder, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard directory >= 0 else { return errno == ENOENT ? 0 : errno }
    guard let stream = fdopendir(directory) else {
      close(directory)
      return errno
    }
    defer { closedir(stream) }
    while let entry = Glibc.readdir(stream) {
      error = withUnsafePointer(to: &entry.pointee.d_name) { field in
        let name = UnsafeRawPointer(field).assumingMemoryBound(to: CChar.self)
        if strcmp(name, ".") == 0 || strcmp(name, "..") == 0 { return 0 }
        return remove(name, in: directory, depth: depth + 1, outermost: depth == 0 ? directory : outermost, &hasMoved)
      }
      if error != 0 { return error }
    }
    return unlink(AT_REMOVEDIR)
  }
}
