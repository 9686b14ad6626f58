import CArchive
import Glibc
import System

/// Makes a tar archive of a folder. Equal folders give equal archives: entries are in the order of their names.
public final class FolderArchive {
  /// Gets an entry with its status and the descriptor of its folder; false leaves it out.
  public typealias Selection = (TreePath, stat, _ folder: Int32) throws -> Bool
  /// Gets an entry that is left out because it cannot be archived, with the number of the system's error. That is
  /// `ENAMETOOLONG` for a path that is too long or too deep.
  public typealias SkipHandler = (TreePath, _ errno: Int32) -> Void

  private let writer: TarWriter
  private let device: dev_t
  private let includes: (TreePath) -> Bool
  private var select: Selection?
  private var onSkip: SkipHandler?
  /// The first name of each file that has several, by its number on the file system.
  private var linked: [ino_t: TreePath] = [:]

  /// Writes everything below `folder` to `output`. Sockets are left out, and so is what other file systems, such as
  /// `/proc`, have mounted there.
  ///
  /// - Parameters:
  ///   - includes: false leaves out a file, or a folder with its contents.
  ///   - output: takes the next bytes; false ends the archive with an error.
  public static func write(
    _ folder: String, including includes: @escaping (TreePath) -> Bool = { _ in true },
    to output: @escaping (UnsafeRawBufferPointer) -> Bool
  ) throws(TarError) {
    let top = try reading { () throws(SystemError) in try FileDescriptor.directory(folder) }
    let archive = FolderArchive(writer: try TarWriter(output), device: status(of: top).st_dev, includes: includes)
    try archive.add(top, .top)
    try archive.writer.finish()
  }

  /// Writes the selected entries below `folder`, on all file systems.
  ///
  /// - Parameter onSkip: Gets the entries that cannot be opened or archived. Without it, they are an error.
  public static func write(
    _ folder: String, selecting select: @escaping Selection, onSkip: SkipHandler? = nil,
    to output: @escaping (UnsafeRawBufferPointer) -> Bool
  ) throws(TarError) {
    let top = try reading { () throws(SystemError) in try FileDescriptor.directory(folder) }
    let archive = FolderArchive(writer: try TarWriter(output), device: 0) { _ in true }
    archive.select = select
    archive.onSkip = onSkip
    try archive.add(top, .top)
    try archive.writer.finish()
  }

  /// Visits the entries below `folder` in the order of an archive; false skips the contents of a folder.
  public static func walk(_ folder: String, onSkip: SkipHandler? = nil, _ visit: @escaping Selection) throws(TarError) {
    let entersFolder: Selection = { try visit($0, $1, $2) && $1.st_mode & S_IFMT == S_IFDIR }
    try write(folder, selecting: entersFolder, onSkip: onSkip, to: { _ in true })
  }

  /// Writes the file, link or folder `name` of `folder`, under that name.
  public static func write(
    _ name: String, in folder: String, to output: @escaping (UnsafeRawBufferPointer) -> Bool
  ) throws(TarError) {
    let top = try reading { () throws(SystemError) in try FileDescriptor.directory(folder) }
    var status = stat()
    guard fstatat(top.raw, name, &status, AT_SYMLINK_NOFOLLOW) == 0 else {
      throw TarError("\(SystemError("stat", name, errno: errno))")
    }
    guard let path = TreePath.top.appending(Array(name.utf8)[...]) else { throw TarError("\(name) names no file") }
    let archive = FolderArchive(writer: try TarWriter(output), device: status.st_dev) { _ in true }
    try archive.add(path, in: top)
    try archive.writer.finish()
  }

  private init(writer: TarWriter, device: dev_t, includes: @escaping (TreePath) -> Bool) {
    self.writer = writer
    self.includes = includes
    self.device = device
  }

  private static func reading<Value: ~Copyable>(
    _ body: () throws(SystemError) -> Value
  ) throws(TarError) -> Value {
    do throws(SystemError) { return try body() } catch { throw TarError("\(error)") }
  }

  private static func status(of file: borrowing FileDescriptor) -> stat {
    var status = stat()
    // Cannot fail for an open file.
    fstat(file.raw, &status)
    return status
  }

  private func add(_ folder: borrowing FileDescriptor, _ path: TreePath) throws(TarError) {
    let name = path.isTop ? [UInt8(ascii: ".")] : Array(path.bytes)
    try writer.add(TarEntry(name: name, kind: .folder, attributes: try attributes(of: folder, path)))
    if select == nil, Self.status(of: folder).st_dev != device { return }
    for name in try names(in: folder, path) {
      if let path = path.appending(name[...]), includes(path) { try add(path, in: folder) }
    }
  }

  private func attributes(of file: borrowing FileDescriptor, _ path: TreePath) throws(TarError) -> FileAttributes {
    do throws(SystemError) { return try FileAttributes(of: file) } catch { throw TarError("\(path): \(error)") }
  }

  private func names(in folder: borrowing FileDescriptor, _ path: TreePath) throws(TarError) -> [[UInt8]] {
    let copy = try Self.reading { () throws(SystemError) in try folder.duplicate() }.release()
    guard let stream = fdopendir(copy) else {
      let error = SystemError("open", path.description, errno: errno)
      close(copy)
      throw TarError("\(error)")
    }
    defer { closedir(stream) }
    var names: [[UInt8]] = []
    while true {
      errno = 0
      guard let entry = readdir(stream) else { break }
      FileTree.withName(of: entry) { name in
        if !FileTree.isSelfOrParent(name) {
          names.append(Array(UnsafeRawBufferPointer(start: name, count: strlen(name))))
        }
      }
    }
    // A folder that was removed meanwhile has no entries.
    if errno != 0, errno != ENOENT { try skip(path, after: "read", errno: errno) }
    return names.sorted { $0.lexicographicallyPrecedes($1) }
  }

  /// Reports an entry for which a system call has failed, or throws if entries may not be skipped.
  private func skip(_ path: TreePath, after call: String, errno number: Int32) throws(TarError) {
    // The entry was replaced by a link or a file meanwhile, so another attempt can read it.
    let wasReplaced = number == ELOOP || number == ENOTDIR
    guard let onSkip, !wasReplaced else { throw TarError("\(SystemError(call, path.description, errno: number))") }
    onSkip(path, number)
  }

  private func add(_ path: TreePath, in folder: borrowing FileDescriptor) throws(TarError) {
    if let onSkip, path.depth > 512 || path.bytes.count >= PATH_MAX { return onSkip(path, ENAMETOOLONG) }
    // Each level takes up to 5 kB of the stack, and a descriptor.
    guard path.depth <= 512 else { throw TarError("the path \(path) has more than 512 parts") }
    // It could not be unpacked.
    guard path.bytes.count < PATH_MAX else { throw TarError("the path \(path) has \(PATH_MAX) bytes or more") }
    var status = stat()
    // What was removed meanwhile is left out.
    guard path.withName({ fstatat(folder.raw, $0, &status, AT_SYMLINK_NOFOLLOW) }) == 0 else {
      if errno == ENOENT || select == nil { return }
      return try skip(path, after: "stat", errno: errno)
    }
    do { if try select?(path, status, folder.raw) == false { return } } catch { throw TarError("\(error)") }
    var entry = TarEntry(name: Array(path.bytes), kind: .file, attributes: FileAttributes(status))
    let type = status.st_mode & S_IFMT
    if type != S_IFDIR, status.st_nlink > 1 {
      if let first = linked[status.st_ino] {
        entry.kind = .hardLink(Array(first.bytes))
        return try writer.add(entry)
      }
      linked[status.st_ino] = path
    }
    switch type {
    case S_IFDIR, S_IFREG:
      let raw = path.withName { openat(folder.raw, $0, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC) }
      guard raw >= 0 else {
        let number = errno
        linked[status.st_ino] = nil
        if number != ENOENT { try skip(path, after: "open", errno: number) }
        return
      }
      let file = FileDescriptor(owning: raw)
      if type == S_IFDIR { return try add(file, path) }
      entry.attributes = try attributes(of: file, path)
      try writer.add(entry, contentsOf: file)
    case S_IFLNK:
      entry.kind = .symbolicLink(path.withName { FileTree.target(of: $0, in: folder.raw) } ?? [])
      try writer.add(entry)
    case S_IFIFO:
      entry.kind = .fifo
      try writer.add(entry)
    case S_IFCHR, S_IFBLK:
      entry.kind = .device(
        type: type == S_IFCHR ? "character" : "block", major: UInt32(gnu_dev_major(status.st_rdev)),
        minor: UInt32(gnu_dev_minor(status.st_rdev)))
      try writer.add(entry)
    default: break
    }
  }
}

extension FileAttributes {
  /// Reads the attributes of a file or folder.
  public init(of file: borrowing FileDescriptor) throws(SystemError) {
    var status = stat()
    guard fstat(file.raw, &status) == 0 else { throw SystemError("stat", errno: errno) }
    self.init(status)
    let size = flistxattr(file.raw, nil, 0)
    guard size > 0 else { return }
    var names = [CChar](repeating: 0, count: size)
    let count = flistxattr(file.raw, &names, names.count)
    for name in names.prefix(max(0, count)).split(separator: 0) {
      let name = String(decoding: name.map { UInt8(bitPattern: $0) }, as: UTF8.self)
      var value = [UInt8](repeating: 0, count: max(0, fgetxattr(file.raw, name, nil, 0)))
      let length = fgetxattr(file.raw, name, &value, value.count)
      if length >= 0 { extended.append(ExtendedAttribute(name: name, value: Array(value.prefix(length)))) }
    }
  }

  fileprivate init(_ status: stat) {
    self.init(
      mode: status.st_mode & 0o7777, user: status.st_uid, group: status.st_gid, seconds: Int64(status.st_mtim.tv_sec),
      nanoseconds: Int64(status.st_mtim.tv_nsec))
  }
}
