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
  /// The temporary folder.
  var folder: String
  private var excluded: [String] = []

  /// The local folder with the files that were uploaded beside the manifest.
  var staging: String { folder + "/staged" }
  /// The local folder that has the base snapshot's files under their absolute paths.
  var baseRoot: String { folder + "/base" }

  /// Chooses a backup and reads its manifest.
  ///
  /// - Parameter run: The id of the backup, or `nil` for the one that was made last.
  public init(_ restic: Restic, run: String?, among snapshots: [Snapshot], into folder: String) async throws {
    let runs = snapshots.filter(\.hasManifest)
    guard let snapshot = runs.last(where: { $0.run.id == run ?? $0.run.id }) else {
      let hint = runs.isEmpty ? "" : "; the latest are " + runs.suffix(10).map(\.run.id).joined(separator: ", ")
      throw APIError(
        .notFound, "\(restic.repository) has no backup\(run.map { " \"\($0.prefix(80))\"" } ?? " of this node")\(hint)"
      )
    }
    let manifestPath = "\(snapshot.stagingPath)/\(Manifest.fileName)"
    manifest = try Manifest(await restic.run(["dump", "--no-lock", "--", snapshot.id, manifestPath]).last ?? .null)
    self.snapshot = snapshot
    self.restic = restic
    self.folder = folder
  }

  /// Returns a restic pattern that matches only this path.
  public static func pattern(_ path: String) -> String {
    path.map { #"\*?["#.contains($0) ? "\\\($0)" : "\($0)" }.joined()
  }

  /// Leaves out a host path, or the data of the resource with a uid. After the restore, that resource waits for its data.
  public mutating func omit(_ name: String) throws {
    if let index = manifest.hostPaths.firstIndex(where: { $0.path == name || $0.aliases.contains(name) }) {
      excluded += changeFiles(of: manifest.hostPaths.remove(at: index))
      return
    }
    let held = manifest.resources.first { $0.resource.metadata.uid == name }
    guard let files = held?.folders.values, !files.isEmpty else {
      let accepted = ["the uid of a resource with data"] + manifest.hostPaths.map(\.path)
      throw APIError.invalid("--without", "is \"\(name.prefix(80))\"", accepted: accepted.joined(separator: ", "))
    }
    excluded += manifest.folders.filter { files.contains($0.path) }.flatMap(ownPaths)
    manifest.folders.removeAll { files.contains($0.path) }
    manifest.omitted += files
  }

  /// Returns the resources whose files are named in an error message of restic.
  public func resources(in message: String) -> [Resource] {
    let damaged = Set(manifest.folders.filter { ownPaths(of: $0).contains(where: message.contains) }.map(\.path))
    return manifest.resources.filter { !damaged.isDisjoint(with: $0.folders.values) }.map(\.resource)
  }

  /// Returns the paths in the repository that belong to this folder alone: its source and the files of its ``Changes``.
  private func ownPaths(of folder: Manifest.Folder) -> [String] {
    [folder.source] + changeFiles(of: folder)
  }

  private func changeFiles(of folder: Manifest.Folder) -> [String] {
    (folder.changes.map { [$0 + ".tar", $0 + ".list"] } ?? []).map { "\(snapshot.stagingPath)/\($0)" }
  }

  private func sharedFiles(of folder: Manifest.Folder) -> [String] {
    folder.shared.map { "\(snapshot.stagingPath)/\($0)" }
  }

  /// Downloads the whole state folder, but no host paths.
  public func fetchState(_ report: @escaping Restic.ProgressHandler) async throws {
    let paths = excluded + manifest.hostPaths.flatMap(changeFiles)
    try await fetch(base: manifest.snapshots.first, selecting: paths.map { "--exclude=" + Self.pattern($0) }, report)
  }

  /// Downloads some folders of the state.
  public func fetch(_ folders: [Manifest.Folder], _ report: @escaping Restic.ProgressHandler) async throws {
    let paths = folders.flatMap { ownPaths(of: $0) + sharedFiles(of: $0) }
    try await fetch(base: manifest.snapshots.first, selecting: Self.inclusions(of: paths), report)
  }

  /// Downloads what is needed for one absolute path at or below a folder or host path.
  func fetch(_ path: String, in part: Manifest.Folder, _ report: @escaping Restic.ProgressHandler) async throws {
    let paths = [path] + changeFiles(of: part) + sharedFiles(of: part)
    let base = part.path.hasPrefix("/") ? manifest.hostSnapshot : manifest.snapshots.first
    try await fetch(base: base, selecting: Self.inclusions(of: paths), report)
  }

  /// Downloads one file of the state folder to `target`.
  public func fetchFile(_ path: String, to target: String, _ report: @escaping Restic.ProgressHandler) async throws {
    // Inner folders come first.
    guard let part = manifest.folders.first(where: { path.lies(in: $0.path) }),
      let wanted = TreePath(Array(path.utf8.dropFirst(part.path.utf8.count)))
    else { throw APIError(.notFound, "backup \(snapshot.run.id) of \(snapshot.host) has no \(path)") }
    var download = self
    download.folder = folder + "/single-file"
    try await download.fetch("\(part.source)/\(wanted)", in: part, report)
    try await Thread.attempt(name: "restore") { [download] in
      try download.extract(wanted, of: part, to: download.folder + "/file")
      var status = stat()
      guard lstat(download.folder + "/file", &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
        throw APIError(.internal, "the backup is damaged: \(path) is not a file")
      }
      try Files.rename(download.folder + "/file", to: target)
      try Files.removeTree(download.folder)
    }
  }

  /// Reassembles the downloaded entry `wanted` of a folder, and moves it to `target`. It blocks.
  func extract(_ wanted: TreePath, of part: Manifest.Folder, to target: String) throws {
    let assembled = folder + "/assembled"
    try assemble(part, at: assembled + "/top", only: wanted)
    // The path may lead through a symbolic link that a workload has made, which must not be followed.
    guard let source = TreePath(Array("top/".utf8) + wanted.bytes) else {
      throw APIError(.internal, "the backup is damaged: it has a path that is not valid")
    }
    let parent = try FileTree(assembled).open(source.parent)
    let result = source.withName { renameat(parent.raw, $0, AT_FDCWD, target) }
    guard result == 0 else { throw SystemError("restore", "\(part.path)/\(wanted)", errno: errno) }
  }

  private static func inclusions(of paths: [String]) -> [String] { Set(paths).map { "--include=" + pattern($0) } }

  /// Runs `restic restore` for a base snapshot and for those with the staged files, and reports the progress.
  private func fetch(base: String?, selecting options: [String], _ report: @escaping Restic.ProgressHandler)
    async throws
  {
    try Files.makeDirectories(folder, mode: 0o700)
    let free = DiskSpace(at: folder)?.freeBytes ?? 0
    // restic 0.14 reports no progress for a restore, so it is estimated from the free space.
    let reporting = Task {
      repeat {
        let usedBytes = max(0, free - (DiskSpace(at: folder)?.freeBytes ?? 0))
        report("downloading backup \(snapshot.run.id): about \(usedBytes >> 20) MiB so far")
      } while (try? await Task.sleep(for: .seconds(5))) != nil
    }
    defer { reporting.cancel() }
    // Each snapshot gets an empty folder, so that none can write through a symbolic link of another.
    try Files.makeDirectories(baseRoot, mode: 0o700)
    if let base { try await restic.run(["restore", "--no-lock", base, "--target=" + baseRoot] + options) }
    for (index, id) in (manifest.snapshots.dropFirst() + [snapshot.id]).enumerated() {
      let target = "\(folder)/snapshot-\(index)"
      try Files.makeDirectories(target, mode: 0o700)
      try await restic.run(["restore", "--no-lock", id, "--target=" + target] + options)
      try collectStagedFiles(from: target)
    }
  }

  /// Moves the files of a downloaded snapshot into ``staging``.
  private func collectStagedFiles(from root: String) throws {
    try Files.makeDirectories(staging, mode: 0o700)
    guard try Self.hasFolder(snapshot.stagingPath, below: root) else { return }
    for name in try Files.names(in: root + snapshot.stagingPath) {
      let path = "\(root)\(snapshot.stagingPath)/\(name)"
      var status = stat()
      guard lstat(path, &status) == 0, [S_IFREG, S_IFDIR].contains(status.st_mode & S_IFMT) else {
        throw APIError(.internal, "the backup is damaged: \(name) is neither a file nor a folder")
      }
      try Files.rename(path, to: "\(staging)/\(name)")
    }
  }

  /// Returns whether a folder was downloaded. It throws if the way to it has a symbolic link.
  private static func hasFolder(_ path: String, below root: String) throws -> Bool {
    guard path.hasPrefix("/"), let folder = TreePath(path) else {
      throw APIError(.internal, "the backup is damaged: it has a path that is not valid")
    }
    do throws(SystemError) {
      _ = try FileTree(root).open(folder)
      return true
    } catch {
      guard error.errno == ENOENT else { throw error }
      return false
    }
  }

  /// Creates `target` with the contents that the folder had, from the base snapshot and its ``Changes``. It blocks.
  ///
  /// - Parameter wanted: The only part of the folder that was downloaded. Other files may be missing from `target`.
  public func assemble(_ part: Manifest.Folder, at target: String, only wanted: TreePath = .top) throws {
    let base = baseRoot + part.source
    let hasBase = try Self.hasFolder(part.source, below: baseRoot)
    guard let name = part.changes else { return try Files.rename(base, to: target) }
    try Changes.assemble(name, in: staging, base: hasBase ? base : nil, at: target, only: wanted)
  }

  /// Unpacks an archive of a backup's files, with their owners, modes and attributes. It blocks.
  public static func unpack(_ archive: TarReader, into target: String) throws {
    try Extraction(into: target, isExact: true, overlayMarks: ["opaque", "redirect", "metacopy"]).unpack(archive)
  }
}

extension Files {
  /// Renames a file or folder, first creating the folders above `target`.
  public static func rename(_ source: String, to target: String) throws {
    try makeDirectories(String(target[..<(target.lastIndex(of: "/") ?? target.endIndex)]), mode: 0o700)
    guard Glibc.rename(source, target) == 0 else { throw SystemError("rename", source, errno: errno) }
  }
}
