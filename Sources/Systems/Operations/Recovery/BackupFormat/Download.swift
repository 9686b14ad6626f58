import Archive
import Glibc
import JSON
import Model
import System

/// Fetches a backup, or parts of it, into a temporary folder, and puts its folders together.
public struct Download: Sendable {
  public private(set) var manifest: Manifest
  public let snapshot: Snapshot
  private let restic: Restic
  private let folder: String
  private var excluded: [String] = []

  /// Where the files are that were uploaded beside the manifest.
  var staging: String { folder + snapshot.path }

  /// - Parameter run: `nil`: the latest.
  public init(_ restic: Restic, run: String?, among snapshots: [Snapshot], into folder: String) async throws {
    let runs = snapshots.filter(\.hasManifest)
    guard let snapshot = runs.last(where: { $0.run == run ?? $0.run }) else {
      let known = runs.isEmpty ? "" : "; the latest are " + runs.suffix(10).map(\.run).joined(separator: ", ")
      throw APIError(
        .notFound, "\(restic.repository) has no backup\(run.map { " \"\($0.prefix(80))\"" } ?? " of this node")\(known)"
      )
    }
    manifest = try Manifest(
      await restic.run(["dump", "--no-lock", snapshot.id, "\(snapshot.path)/\(Manifest.fileName)"]).last ?? .null)
    self.snapshot = snapshot
    self.restic = restic
    self.folder = folder
  }

  /// A pattern of restic that matches only this path.
  public static func pattern(_ path: String) -> String {
    path.map { #"\*?["#.contains($0) ? "\\\($0)" : "\($0)" }.joined()
  }

  /// Leaves out the data of a resource, which then waits for it.
  public mutating func omit(uid: String) throws {
    guard let files = manifest.resources.first(where: { $0.resource.metadata.uid == uid })?.files.values else {
      throw APIError.invalid("--without", "is \"\(uid.prefix(80))\"", accepted: "the uid of a resource with data")
    }
    excluded += manifest.folders.filter { files.contains($0.path) }.flatMap(ownPaths)
    manifest.folders.removeAll { files.contains($0.path) }
    manifest.omitted += files
  }

  /// The resources whose files an error of restic names.
  public func resources(in message: String) -> [Resource] {
    let damaged = Set(manifest.folders.filter { ownPaths(of: $0).contains(where: message.contains) }.map(\.path))
    return manifest.resources.filter { !damaged.isDisjoint(with: $0.files.values) }.map(\.resource)
  }

  private func ownPaths(of folder: Manifest.Folder) -> [String] {
    [folder.source] + (folder.changes.map { [$0 + ".tar", $0 + ".list"] } ?? []).map { "\(snapshot.path)/\($0)" }
  }

  /// - Parameter folders: `nil`: everything.
  public func fetch(_ folders: [Manifest.Folder]?, _ tell: @escaping Restic.Tell) async throws {
    let paths = (folders ?? []).flatMap { ownPaths(of: $0) + $0.shared.map { "\(snapshot.path)/\($0)" } }
    let selection =
      Set(paths).map { "--include=" + Self.pattern($0) } + excluded.map { "--exclude=" + Self.pattern($0) }
    try Files.makeDirectories(folder, mode: 0o700)
    let free = DiskSpace(at: folder)?.freeBytes ?? 0
    // restic 0.14 reports no progress of a restore.
    let reporting = Task {
      repeat {
        tell(
          "downloading backup \(snapshot.run): about \(max(0, free - (DiskSpace(at: folder)?.freeBytes ?? 0)) >> 20) MiB so far"
        )
      } while (try? await Task.sleep(for: .seconds(5))) != nil
    }
    defer { reporting.cancel() }
    for id in manifest.snapshots + [snapshot.id] {
      try await restic.run(
        ["restore", "--no-lock", id, "--target=" + folder] + selection)
    }
  }

  /// Creates `target` with the contents that the folder had. Blocks.
  public func assemble(_ part: Manifest.Folder, at target: String) throws {
    let base = folder + part.source
    guard let name = part.changes else { return try Files.rename(base, to: target) }
    try unpack("\(staging)/\(name).tar", into: target)
    let tree = try FileTree(target)
    let unchanged = Files.exists(base) ? try FileTree(base) : nil
    try Self.forEachRecord(in: "\(staging)/\(name).list") { record in
      let origin = String(decoding: record.prefix { $0 != UInt8(ascii: "/") }, as: UTF8.self)
      guard let path = TreePath(Array(record.dropFirst(origin.utf8.count))) else {
        throw APIError(.internal, "\(name).list is damaged")
      }
      let parent = try tree.open(path.parent)
      var status = stat()
      fstat(parent.raw, &status)
      var result: Int32 = -1
      if !origin.isEmpty {
        let shared = "\(staging)/\(origin).unpacked"
        if !Files.exists(shared) { try unpack("\(staging)/\(origin)", into: shared) }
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

  /// Removes the archive afterwards.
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

  private static func forEachRecord(in path: String, _ take: ([UInt8]) throws -> Void) throws {
    guard let file = fopen(path, "re") else { throw SystemError("open", path, errno: errno) }
    defer { fclose(file) }
    var record: UnsafeMutablePointer<CChar>?
    var capacity = 0
    defer { free(record) }
    while case let count = getdelim(&record, &capacity, 0, file), count > 0 {
      try take(Array(UnsafeRawBufferPointer(start: record, count: count - 1)))
    }
    guard ferror(file) == 0 else { throw SystemError("read", path, errno: errno) }
  }
}

extension Files {
  /// Creates the folders above `target`.
  static func rename(_ source: String, to target: String) throws {
    try makeDirectories(String(target[..<(target.lastIndex(of: "/") ?? target.endIndex)]), mode: 0o700)
    guard Glibc.rename(source, target) == 0 else { throw SystemError("rename", source, errno: errno) }
  }
}
