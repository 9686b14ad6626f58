import Archive
import Glibc
import Model
import System

extension Changes {
  /// Creates `target` from the files that ``write(as:in:archived:check:)`` has written, and removes them. It blocks.
  ///
  /// - Parameters:
  ///   - base: The folder that has the unchanged files, if there are any.
  ///   - wanted: The only part of the folder whose unchanged files are there.
  static func assemble(
    _ name: String, in staging: String, base: String?, at target: String, only wanted: TreePath = .top
  ) throws {
    try unpack("\(staging)/\(name).tar", into: target)
    let tree = try FileTree(target)
    let unchanged = try base.map { try FileTree($0) }
    try Self.forEachRecord(in: "\(staging)/\(name).list") { record in
      let sharedArchive = String(decoding: record.prefix { $0 != UInt8(ascii: "/") }, as: UTF8.self)
      guard let path = TreePath(Array(record.dropFirst(sharedArchive.utf8.count))) else {
        throw APIError(.internal, "\(name).list is damaged")
      }
      guard path.isWithin(wanted) else { return }
      let parent = try tree.open(path.parent)
      var status = stat()
      fstat(parent.raw, &status)
      var result: Int32 = -1
      if !sharedArchive.isEmpty {
        let shared = "\(staging)/\(sharedArchive).unpacked"
        if !Files.exists(shared) { try unpack("\(staging)/\(sharedArchive)", into: shared) }
        result = path.withName { linkat(AT_FDCWD, shared + "/file", parent.raw, $0, 0) }
      } else if let unchanged {
        let source = try unchanged.open(path.parent)
        result = path.withName { renameat(source.raw, $0, parent.raw, $0) }
      }
      guard result == 0 else { throw SystemError("restore", path.description, errno: errno) }
      futimens(parent.raw, [status.st_atim, status.st_mtim])
    }
    if let base { try Files.removeTree(base) }
  }

  /// Unpacks an archive into `target`, then removes the archive.
  private static func unpack(_ archive: String, into target: String) throws {
    try Files.makeDirectories(target, mode: 0o700)
    let file = try FileDescriptor.open(archive).release()
    defer { close(file) }
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 20, alignment: 1)
    defer { buffer.deallocate() }
    let reader = try TarReader {
      let count = read(file, buffer.baseAddress, buffer.count)
      return count <= 0 ? nil : UnsafeRawBufferPointer(rebasing: buffer[..<count])
    }
    try Download.unpack(reader, into: target)
    unlink(archive)
  }

  /// Calls `body` with each record of a file whose records end with a zero byte.
  private static func forEachRecord(in path: String, _ body: ([UInt8]) throws -> Void) throws {
    guard let file = fopen(path, "re") else { throw SystemError("open", path, errno: errno) }
    defer { fclose(file) }
    var record: UnsafeMutablePointer<CChar>?
    var capacity = 0
    defer { free(record) }
    while case let count = getdelim(&record, &capacity, 0, file), count > 0 {
      try body(Array(UnsafeRawBufferPointer(start: record, count: count - 1)))
    }
    guard ferror(file) == 0 else { throw SystemError("read", path, errno: errno) }
  }
}
