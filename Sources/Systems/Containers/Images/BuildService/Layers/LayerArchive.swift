import Archive
import Bytes
import Crypto
import Images
import Model
import Synchronization
import System

/// Tells work on a thread that its task was cancelled.
final class Cancellation: Sendable {
  private let isSet = Atomic(false)

  var proceeds: Bool { !isSet.load(ordering: .relaxed) }

  func check() throws(APIError) { if !proceeds { throw APIError(.unavailable, "cancelled") } }

  /// Runs work that blocks on a thread of its own.
  static func run<Value: Sendable>(_ work: @escaping @Sendable (Cancellation) throws -> Value) async throws -> Value {
    let cancellation = Cancellation()
    return try await withTaskCancellationHandler {
      try await Thread.attempt(name: "build") { try work(cancellation) }
    } onCancel: {
      cancellation.isSet.store(true, ordering: .relaxed)
    }
  }
}

/// Writes a layer (https://github.com/opencontainers/image-spec/blob/main/layer.md).
final class LayerArchive {
  private static let whiteoutPrefix = Array(".wh.".utf8)

  private let writer: TarWriter
  /// The first name of each file that has several.
  private var linked: [UInt64: TreePath] = [:]

  private init(_ writer: TarWriter) { self.writer = writer }

  static func write(
    to sink: @escaping Workspace.Sink, _ cancellation: Cancellation, _ fill: (LayerArchive) throws -> Void
  ) throws {
    let archive = LayerArchive(try TarWriter { cancellation.proceeds && sink($0) })
    try fill(archive)
    try archive.writer.finish()
  }

  /// The digits of the SHA-256 of an archive, and its size.
  static func measure(_ cancellation: Cancellation, _ fill: (LayerArchive) throws -> Void) throws -> (String, Int) {
    final class Sum {
      var digest: Digest? = Digest()
      var count = 0
    }
    let sum = Sum()
    let sink: Workspace.Sink = { bytes in
      sum.digest?.update(bytes.assumingMemoryBound(to: UInt8.self))
      sum.count += bytes.count
      return true
    }
    try write(to: sink, cancellation, fill)
    return (Hex.encode(sum.digest.take()?.finish() ?? []), sum.count)
  }

  /// The first name is the start of the archive, by which tools recognize compressed ones.
  private static func name(_ path: TreePath) -> [UInt8] {
    let isMistakable = path.bytes.starts(with: "BZh".utf8) || path.bytes.prefix(4).contains { $0 &- 0x20 >= 0x5F }
    return (isMistakable || path.isTop ? Array("./".utf8) : []) + path.bytes
  }

  private func entry(_ path: TreePath, _ kind: TarEntry.Kind, _ attributes: FileAttributes) throws -> TarEntry {
    guard !path.name.starts(with: Self.whiteoutPrefix) else {
      throw APIError(.invalid, "/\(path): images cannot have names that start with .wh.")
    }
    return TarEntry(name: Self.name(path), kind: kind, attributes: attributes)
  }

  /// Adds a file, or a folder without its contents. Sockets and devices are left out.
  ///
  /// - Parameter contents: the file that has them, if that is another.
  func add(_ file: LayerFile, as path: TreePath, _ attributes: FileAttributes, contents: LayerFile? = nil) throws {
    if file.kind == .other || file.kind == .whiteout { return }
    if file.hasOtherNames {
      if let first = linked[file.inode] {
        return try writer.add(try entry(path, .hardLink(Self.name(first)), attributes))
      }
      linked[file.inode] = path
    }
    if file.kind == .file {
      return try writer.add(try entry(path, .file, attributes), contentsOf: try (contents ?? file).open())
    }
    let kind = try file.target().map(TarEntry.Kind.symbolicLink) ?? (file.kind == .fifo ? .fifo : .folder)
    try writer.add(try entry(path, kind, attributes))
  }

  func add(folder path: TreePath, _ attributes: FileAttributes) throws {
    try writer.add(try entry(path, .folder, attributes))
  }

  func add(_ bytes: [UInt8], as path: TreePath, _ attributes: FileAttributes) throws {
    var entry = try entry(path, .file, attributes)
    entry.size = Int64(bytes.count)
    try writer.add(entry)
    try bytes.withUnsafeBytes { try writer.write($0) }
  }

  /// Hides a file of the layers below; without a name, all that they have in the folder.
  func hide(_ name: ArraySlice<UInt8>?, in folder: TreePath) throws {
    guard let path = folder.appending(Self.whiteoutPrefix + (name ?? ArraySlice(".wh..opq".utf8))) else { return }
    try writer.add(TarEntry(name: Self.name(path), kind: .file, attributes: FileAttributes(mode: 0)))
  }
}
