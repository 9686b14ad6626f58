import Glibc

extension Files {
  /// Removes a file, or a directory with its contents, whose names need not be UTF-8. It follows no symbolic link, and fails
  /// with EBUSY at a mount point without entering it. A missing path is not an error.
  public static func removeTree(_ path: String) throws(SystemError) {
    let error = removeTree(path, in: AT_FDCWD)
    if error != 0 { throw SystemError("remove", path, errno: error) }
  }

  /// A cell can nest folders until neither descriptors nor the stack would suffice. So those below a certain depth are
  /// moved up into the outermost folder, which is then read again.
  ///
  /// - Returns: an error number; 0: done.
  public static func removeTree(_ name: UnsafePointer<CChar>, in folder: Int32) -> Int32 {
    var hasMoved = false
    while true {
      let error = remove(name, in: folder, depth: 0, outermost: -1, &hasMoved)
      guard error == ENOTEMPTY, exchange(&hasMoved, with: false) else { return error }
    }
  }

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
    if depth == 64 {
      hasMoved = true
      return renameat(folder, name, outermost, ".deep-\(UInt64.random(in: 0 ... .max))") == 0 ? 0 : errno
    }
    let inside = openat(folder, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard inside >= 0 else { return errno == ENOENT ? 0 : errno }
    guard let stream = fdopendir(inside) else {
      close(inside)
      return errno
    }
    defer { closedir(stream) }
    while let entry = Glibc.readdir(stream) {
      error = withUnsafePointer(to: &entry.pointee.d_name) { field in
        let name = UnsafeRawPointer(field).assumingMemoryBound(to: CChar.self)
        if strcmp(name, ".") == 0 || strcmp(name, "..") == 0 { return 0 }
        return remove(name, in: inside, depth: depth + 1, outermost: depth == 0 ? inside : outermost, &hasMoved)
      }
      if error != 0 { return error }
    }
    return unlink(AT_REMOVEDIR)
  }
}
