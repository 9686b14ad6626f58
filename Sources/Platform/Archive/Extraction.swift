import Glibc
import System

/// Unpacks an archive that nobody vouches for into a folder: nothing outside of that is read, linked or written, whatever
/// links the archive or the folder have. Devices are left out. Not for use by several threads.
public final class Extraction {
  private let tree: FileTree
  private let isExact: Bool
  private let overlayMarks: [String]
  /// How much it may still write; more fails with `EDQUOT`.
  public var bytesLeft = Int64.max
  /// The folders around the current entry, which get their attributes when the archive leaves them.
  private var unfinished: [(path: TreePath, attributes: FileAttributes)] = []

  /// - Parameters:
  ///   - isExact: with owners, set-id bits and extended attributes, also for folders that exist.
  ///   - overlayMarks: for a layer of overlayfs, which then gets its whiteouts: the attributes to keep, such as `opaque`.
  public init(into folder: String, isExact: Bool, overlayMarks: [String] = []) throws(SystemError) {
    tree = try FileTree(folder)
    self.isExact = isExact
    self.overlayMarks = overlayMarks.flatMap { ["trusted.overlay.\($0)", "user.overlay.\($0)"] }
  }

  /// Unpacks all entries. Files replace files; a folder and something else never replace each other.
  ///
  /// - Parameter place: where an entry goes; `nil`: nowhere.
  /// - Throws: ``TarError`` for the archive, ``SystemError`` for the folder.
  public func unpack(_ archive: TarReader, place: (TreePath) throws -> TreePath? = { $0 }) throws {
    func placed(_ name: [UInt8]) throws -> TreePath? {
      guard let path = TreePath(name) else { throw TarError("\(String(showing: name)) leads out of the archive") }
      guard path.bytes.count < PATH_MAX else { throw TarError("the path \(path) has \(PATH_MAX) bytes or more") }
      return try place(path)
    }
    while let entry = try archive.nextEntry() {
      guard let path = try placed(entry.name) else { continue }
      guard !path.isTop || entry.kind == .folder else { throw TarError("the top of the archive is not a folder") }
      try spend(Self.entryBytes, on: path)
      try finishFolders { !path.isWithin($0) || path == $0 }
      let attributes = kept(entry.attributes)
      switch entry.kind {
      case .folder: try addFolder(path, attributes)
      case .file: try addFile(path, entry.size, attributes, archive)
      case .fifo: try create(path) { () throws(SystemError) in try tree.makeFIFO(path, attributes) }
      case .symbolicLink(let target):
        try create(path) { () throws(SystemError) in try tree.makeSymbolicLink(path, to: target, attributes) }
      case .hardLink(let name):
        guard let target = try placed(name), target != path else { continue }
        try create(path) { () throws(SystemError) in try tree.makeHardLink(path, to: target) }
      case .device("character", 0, 0) where !overlayMarks.isEmpty:
        try create(path) { () throws(SystemError) in try tree.makeWhiteout(path) }
      case .device: continue
      }
    }
    guard archive.hasEndMark else { throw TarError("it ends early") }
    try finishFolders { _ in true }
  }

  /// An inode and a name.
  private static let entryBytes = 256

  private func spend(_ bytes: Int, on path: TreePath) throws(SystemError) {
    bytesLeft -= Int64(bytes)
    if bytesLeft < 0 { throw SystemError("write", path.description, errno: EDQUOT) }
  }

  /// Labels and marks of overlayfs mean something on one machine only.
  private func kept(_ attributes: FileAttributes) -> FileAttributes {
    guard isExact else {
      return FileAttributes(
        mode: attributes.mode & 0o777, seconds: attributes.seconds, nanoseconds: attributes.nanoseconds)
    }
    var attributes = attributes
    attributes.extended = attributes.extended.filter {
      $0.name == "security.capability" || $0.name.hasPrefix("system.posix_acl_") || overlayMarks.contains($0.name)
        || ($0.name.hasPrefix("user.") && !$0.name.hasPrefix("user.overlay."))
    }
    return attributes
  }

  private func finishFolders(while isLeft: (TreePath) -> Bool) throws(SystemError) {
    while let (path, attributes) = unfinished.last, isLeft(path) {
      let folder = try tree.open(path)
      // Which of the two attributes counts depends on the privileges of this daemon.
      if attributes.extended.contains(where: { overlayMarks.contains($0.name) && $0.name.hasSuffix(".opaque") }) {
        try tree.hideLower(folder, path)
      }
      try tree.apply(attributes, to: folder, path, createdMode: .max)
      unfinished.removeLast()
    }
  }

  private func addFolder(_ path: TreePath, _ attributes: FileAttributes) throws(SystemError) {
    do throws(SystemError) {
      try withParents(path) { () throws(SystemError) in try tree.makeFolder(path, mode: 0o700) }
    } catch {
      guard error.errno == EEXIST, try tree.kind(of: path) == .folder else { throw error }
      if !isExact { return }
    }
    unfinished.append((path, attributes))
  }

  private func addFile(_ path: TreePath, _ size: Int64, _ attributes: FileAttributes, _ archive: TarReader) throws {
    let file = try create(path) { () throws(SystemError) in try tree.makeFile(path, mode: 0o600) }
    var end: Int64 = 0
    while let block = try archive.nextBlock() {
      if block.offset != end, lseek(file.raw, off_t(block.offset), SEEK_SET) < 0 {
        throw SystemError("seek", path.description, errno: errno)
      }
      try spend(block.bytes.count, on: path)
      do { try file.writeAll(block.bytes) } catch { throw SystemError("write", path.description, errno: error.errno) }
      end = block.offset + Int64(block.bytes.count)
    }
    if ftruncate(file.raw, off_t(size)) != 0 { throw SystemError("truncate", path.description, errno: errno) }
    try tree.apply(attributes, to: file, path, createdMode: 0o600)
  }

  private func create<Value: ~Copyable>(
    _ path: TreePath, _ make: () throws(SystemError) -> Value
  ) throws(SystemError) -> Value {
    do throws(SystemError) { return try withParents(path, make) } catch {
      guard error.errno == EEXIST else { throw error }
    }
    guard try tree.kind(of: path) != .folder else { throw SystemError("replace", path.description, errno: EISDIR) }
    try tree.remove(path)
    return try make()
  }

  /// Archives need not list the folders above their files.
  private func withParents<Value: ~Copyable>(
    _ path: TreePath, _ make: () throws(SystemError) -> Value
  ) throws(SystemError) -> Value {
    do throws(SystemError) { return try make() } catch {
      guard error.errno == ENOENT else { throw error }
    }
    for folder in path.parent.lineage where try tree.kind(of: folder) == nil {
      try tree.makeFolder(folder, mode: 0o755)
    }
    return try make()
  }
}
