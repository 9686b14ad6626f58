import Glibc

/// Operations on files and directories, without Foundation.
public enum Files {
  /// The contents of a file, at most `limit` bytes.
  public static func read(_ path: String, limit: Int = 1 << 20) throws(SystemError) -> [UInt8] {
    let file = try FileDescriptor.open(path)
    do throws(SystemError) {
      return try file.readAll(limit: limit)
    } catch {
      throw SystemError(error.call, path, errno: error.errno)
    }
  }

  /// For records: `nil` only if there is none. One that cannot be read is an error, and must not be taken for absent.
  public static func readIfPresent(_ path: String, limit: Int = 1 << 20) throws(SystemError) -> [UInt8]? {
    do { return try read(path, limit: limit) } catch {
      guard error.errno == ENOENT else { throw error }
      // It has been created meanwhile, or is a link to nothing, which fails again.
      return exists(path) ? try read(path, limit: limit) : nil
    }
  }

  /// The contents of a small text file without its trailing newline.
  public static func text(_ path: String) throws(SystemError) -> String {
    var bytes = try read(path)
    if bytes.last == UInt8(ascii: "\n") { bytes.removeLast() }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Writes to an existing file with a single write, as kernel interfaces require.
  public static func write(_ text: String, to path: String) throws(SystemError) {
    let file = try FileDescriptor.open(path, O_WRONLY)
    var text = text
    let wrote = text.withUTF8 { Glibc.write(file.raw, $0.baseAddress, $0.count) }
    if wrote < 0 { throw SystemError("write", path, errno: errno) }
  }

  /// Replaces a file atomically: readers see either the old or the new contents, also after a crash if `durable`.
  ///
  /// - Parameters:
  ///   - mode: file mode, independent of the umask.
  ///   - syncsDirectory: whether a durable file is certain to be the new one when this returns.
  ///   - suffix: suffix of the temporary file; must be unique if several processes may write concurrently.
  public static func replace(
    _ path: String, with bytes: [UInt8], mode: UInt32 = 0o640, durable: Bool = true, syncsDirectory: Bool = true,
    suffix: String = ".new"
  ) throws(SystemError) {
    let result: SystemError? = bytes.withUnsafeBytes { bytes in
      do throws(SystemError) {
        try replace(path, with: bytes, mode: mode, durable: durable, syncsDirectory: syncsDirectory, suffix: suffix)
      } catch { return error }
      return nil
    }
    if let result { throw result }
  }

  /// The same for bytes that must not be copied.
  public static func replace(
    _ path: String, with bytes: UnsafeRawBufferPointer, mode: UInt32, durable: Bool, syncsDirectory: Bool = true,
    suffix: String = ".new"
  ) throws(SystemError) {
    do {
      try write(bytes, over: path, by: path + suffix, mode: mode, durable: durable, syncsDirectory: syncsDirectory)
    } catch {
      // The last quarter is for the store.
      guard error.errno == ENOSPC, bytes.count <= 64 << 10, DiskReserve.level > 0.25 else { throw error }
      let giveBack = DiskReserve.borrow(128 << 10)
      defer { giveBack() }
      try write(bytes, over: path, by: path + suffix, mode: mode, durable: durable, syncsDirectory: syncsDirectory)
    }
  }

  private static func write(
    _ bytes: UnsafeRawBufferPointer, over path: String, by temporary: String, mode: UInt32, durable: Bool,
    syncsDirectory: Bool
  ) throws(SystemError) {
    let file = try FileDescriptor.open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW, mode: 0o600)
    do throws(SystemError) {
      if fchmod(file.raw, mode) != 0 { throw SystemError("chmod", path, errno: errno) }
      try file.writeAll(bytes)
      if durable, fdatasync(file.raw) != 0 { throw SystemError("fdatasync", path, errno: errno) }
      if rename(temporary, path) != 0 { throw SystemError("rename", path, errno: errno) }
      if durable, syncsDirectory {
        let slash = path.lastIndex(of: "/")
        try sync(directory: slash.map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? ".")
      }
    } catch {
      unlink(temporary)
      throw error.subject.isEmpty ? SystemError(error.call, path, errno: error.errno) : error
    }
  }

  /// Creates a directory. Returns false if it already existed.
  @discardableResult
  public static func makeDirectory(_ path: String, mode: UInt32 = 0o750) throws(SystemError) -> Bool {
    if mkdir(path, mode) == 0 { return true }
    if errno == EEXIST { return false }
    throw SystemError("mkdir", path, errno: errno)
  }

  /// Creates a directory and its parents.
  public static func makeDirectories(_ path: String, mode: UInt32 = 0o750) throws(SystemError) {
    if mkdir(path, mode) == 0 || errno == EEXIST { return }
    guard errno == ENOENT, let slash = path.lastIndex(of: "/"), slash != path.startIndex else {
      throw SystemError("mkdir", path, errno: errno)
    }
    try makeDirectories(String(path[..<slash]), mode: mode)
    try makeDirectory(path, mode: mode)
  }

  /// Makes created, renamed and removed entries of a directory durable.
  public static func sync(directory path: String) throws(SystemError) {
    let directory = try FileDescriptor.directory(path)
    if fsync(directory.raw) != 0 { throw SystemError("fsync", path, errno: errno) }
  }

  /// Names of the entries of a directory, without "." and "..", unordered.
  public static func names(in path: String) throws(SystemError) -> [String] {
    guard let stream = opendir(path) else { throw SystemError("open", path, errno: errno) }
    defer { closedir(stream) }
    var names: [String] = []
    while let entry = Glibc.readdir(stream) {
      let name = withUnsafePointer(to: &entry.pointee.d_name) {
        $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
      }
      if name != "." && name != ".." { names.append(name) }
    }
    return names
  }

  /// Whether something exists at `path`, including a dangling link.
  public static func exists(_ path: String) -> Bool {
    var status = stat()
    return lstat(path, &status) == 0
  }

  public static func isDirectory(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
  }

  /// The path with all symbolic links resolved; the path itself if it does not exist.
  public static func resolved(_ path: String) -> String {
    guard let found = realpath(path, nil) else { return path }
    defer { free(found) }
    return String(cString: found)
  }

  /// The path of this program's executable; if it was replaced, the new one is there.
  public static func runningExecutable() -> String? {
    withUnsafeTemporaryAllocation(of: CChar.self, capacity: 4096) { buffer in
      guard let base = buffer.baseAddress else { return nil }
      let count = readlink("/proc/self/exe", base, buffer.count - 1)
      guard count > 0 else { return nil }
      base[count] = 0
      let path = String(cString: base)
      // proc(5): the kernel adds this to the path of a file that was removed or replaced.
      let mark = " (deleted)"
      return path.hasSuffix(mark) && !exists(path) ? String(path.dropLast(mark.count)) : path
    }
  }
}
