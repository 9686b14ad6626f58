import Archive
import Glibc
import JSON
import Model
import System

/// Downloads a backup, or parts of it, into a temporary folder, and reassembles its folders.
public struct Download: Sendable {
  public private(set) var manifest: Manifest
  public let snapshot: Snapshot
  private let restic: Restic
  private let folder: String
  private var excluded: [String] = []

  /// The local folder with the files that were uploaded beside the manifest.
  var staging: String { folder + snapshot.path }

  /// Chooses a backup and reads its manifest.
  ///
  /// - Parameter run: The id of the backup, or `nil` for the latest.
  public init(_ restic: Restic, run: String?, among snapshots: [Snapshot], into folder: String) async throws {
    let runs = snapshots.filter(\.hasManifest)
    guard let snapshot = runs.last(where: { $0.run == run ?? $0.run }) else {
      let hint = runs.isEmpty ? "" : "; the latest are " + runs.suffix(10).map(\.run).joined(separator: ", ")
      throw APIError(
        .notFound, "\(restic.repository) has no backup\(run.map { " \"\($0.prefix(80))\"" } ?? " of this node")\(hint)"
      )
    }
    manifest = try Manifest(
      await restic.run(["dump", "--no-lock", snapshot.id, "\(snapshot.path)/\(Manifest.fileName)"]).last ?? .null)
    self.snapshot = snapshot
    self.restic = restic
    self.folder = folder
  }

  /// Returns a restic pattern that matches only this path.
  public static func pattern(_ path: String) -> String {
    path.map { #"\*?["#.contains($0) ? "\\\($0)" : "\($0)" }.joined()
  }

  /// Leaves out the data of a resource. After the restore, the resource waits for its data.
  public mutating func omit(uid: String) throws {
    guard let files = manifest.resources.first(where: { $0.resource.metadata.uid == uid })?.files.values else {
      throw APIError.invalid("--without", "is \"\(uid.prefix(80))\"", accepted: "the uid of a resource with data")
    }
    excluded += manifest.folders.filter { files.contains($0.path) }.flatMap(ownPaths)
    manifest.folders.removeAll { files.contains($0.path) }
    manifest.omitted += files
  }

  /// Returns the resources whose files are named in an error message of restic.
  public func resources(in message: String) -> [Resource] {
    let damaged = Set(manifest.folders.filter { ownPaths(of: $0).contains(where: message.contains) }.map(\.path))
    return manifest.resources.filter { !damaged.isDisjoint(with: $0.files.values) }.map(\.resource)
  }

  /// Returns the paths in the repository that belong to this folder alone: its source and the files of its ``Changes``.
  private func ownPaths(of folder: Manifest.Folder) -> [String] {
    [folder.source] + (folder.changes.map { [$0 + ".tar", $0 + ".list"] } ?? []).map { "\(snapshot.path)/\($0)" }
  }

  /// Downloads folders and reports the progress.
  ///
  /// - Parameter folders: The folders to download, or `nil` for everything.
  public func fetch(_ folders: [Manifest.Folder]?, _ report: @escaping Restic.ProgressHandler) async throws {
    let paths = (folders ?? []).flatMap { ownPaths(of: $0) + $0.shared.map { "\(snapshot.path)/\($0)" } }
    let selection =
      Set(paths).map { "--include=" + Self.pattern($0) } + excluded.map { "--exclude=" + Self.pattern($0) }
    try Files.makeDirectories(folder, mode: 0o700)
    let free = DiskSpace(at: folder)?.freeBytes ?? 0
    // restic 0.14 reports no progress for a restore, so it is estimated from the free space.
    let reporting = Task {
      repeat {
        let usedBytes = max(0, free - (DiskSpace(at: folder)?.freeBytes ?? 0))
        report("downloading backup \(snapshot.run): about \(usedBytes >> 20) MiB so far")
      } while (try? await Task.sleep(for: .seconds(5))) != nil
    }
    defer { reporting.cancel() }
    for id in manifest.snapshots + [snapshot.id] {
      try await restic.run(
        ["restore", "--no-lock", id, "--target=" + folder] + selection)
    }
  }

  /// Creates `target` with the contents that the folder had, from the base snapshot and its ``Changes``. It blocks.
  public func assemble(_ part: Manifest.Folder, at target: String) throws {
    let base = folder + part.source
    guard let name = part.changes else { return try Files.rename(base, to: target) }
    try unpack("\(staging)/\(name).tar", into: target)
    let tree = try FileTree(target)
    let unchanged = Files.exists(base) ? try FileTree(base) : nil
    try Self.forEachRecord(in: "\(staging)/\(name).list") { record in
      let sharedArchive = String(decoding: record.prefix { $0 != UInt8(ascii: "/") }, as: UTF8.self)
      guard let path = TreePath(Array(record.dropFirst(sharedArchive.utf8.count))) else {
        throw APIError(.internal, "\(name).list is damaged")
      }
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
      guard result == 0 else { throw SystemError("restore", "\(part.path)/\(path)", errno: errno) }
      futimens(parent.raw, [status.st_atim, status.st_mtim])
    }
    try Files.removeTree(base)
  }

  /// Unpacks an archive into `target`, then removes the archive.
  private func unpack(_ archive: String, into target: String) throws {
    try Files.makeDirectories(target, mode: 0o700)
    let file = try FileDescriptor.open(archive).release()
    defer { close(file) }
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 20, alignment: 1)
    defer { buffer.deallocate() }
    let reader = try TarReader {
      let count = read(file, buffer.baseAddress, buffer.count)
      return count <= 0 ? nil : UnsafeRawBufferPointer(rebasing: buffer[..<count])
    }
    try Extraction(into: target, isExact: true, overlayMarks: ["opaque", "redirect", "metacopy"]).unpack(reader)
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

extension Files {
  /// Renames a file or folder, first creating the folders above `target`.
  static func rename(_ source: String, to target: String) throws {
    try makeDirectories(String(target[..<(target.lastIndex(of: "/") ?? target.endIndex)]), mode: 0o700)
    guard Glibc.rename(source, target) == 0 else { throw SystemError("rename", source, errno: errno) }
  }
}
