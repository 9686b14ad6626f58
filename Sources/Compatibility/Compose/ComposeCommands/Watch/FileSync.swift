import Archive
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ContainersSchema
import Glibc
import Model
import System
import TarStreams
import VolumeCommands

/// Copies the local files of a watch rule into one container, and deletes there what was deleted locally.
struct FileSync: Sendable {
  /// Writes a tar archive to the function that it is given.
  private typealias ArchiveWriter = @Sendable (@escaping (UnsafeRawBufferPointer) -> Bool) throws -> Void

  /// The maximum number of paths for one `rm`, since its arguments are sent in a URL.
  private static let deletionsMax = 20

  let rule: WatchRule
  let process: Fetched<V1.Process>
  /// The user of the container, or `nil` for root.
  let user: String?
  let application: Application

  /// Deletes in the container the paths that no longer exist locally, and uploads the others.
  ///
  /// - Parameter changed: The changed paths that match the rule, or `nil` to copy all existing ones.
  func run(_ changed: Set<String>?) async throws {
    let deleted = (changed ?? []).filter { !Self.exists($0) }
    try await delete(deleted)
    guard changed?.count != deleted.count, Self.exists(rule.path) else { return }
    let archive = archive(of: changed?.subtracting(deleted))
    do { try await send(archive, as: user) } catch let error as APIError
      where user != nil && error.code == .failedPrecondition
    {
      // Retry as root, since images often run as a user who may not write the image's files.
      try await send(archive, as: nil)
    }
  }

  /// Returns whether a path may exist. That includes dangling links and paths that cannot be accessed.
  private static func exists(_ path: String) -> Bool {
    var status = stat()
    return lstat(path, &status) == 0 || errno != ENOENT && errno != ENOTDIR
  }

  private func delete(_ deleted: Set<String>) async throws {
    // The target itself is deleted only if it is a file, because a folder also holds files of the image.
    if deleted.contains(rule.path), !rule.wasFolder {
      try await application.output(of: ["rm", "-f", "--", rule.target], beside: process)
    }
    let deletedInside = deleted.subtracting([rule.path])
    let targets = deletedInside.filter { !deletedInside.contains(Paths.parent($0)) }.sorted().compactMap { path in
      Paths.parts(of: path, below: rule.path).map { Paths.resolved($0.joined(separator: "/"), in: rule.target) }
    }
    for start in stride(from: 0, to: targets.count, by: Self.deletionsMax) {
      try await application.output(
        of: ["rm", "-rf", "--"] + targets.dropFirst(start).prefix(Self.deletionsMax), beside: process)
    }
  }

  /// Returns a writer for the changed paths and their parent folders, or for all matching paths if `changed` is `nil`.
  private func archive(of changed: Set<String>?) -> ArchiveWriter {
    guard Files.isDirectory(rule.path) else {
      let name = String(rule.path.split(separator: "/").last ?? "")
      return { try FolderArchive.write(name, in: Paths.parent(rule.path), to: $0) }
    }
    let wanted = changed.map { paths in
      Set(paths.flatMap { path in Array(sequence(first: path, next: Paths.parent).prefix { $0 != "/" }) })
    }
    return { output in
      try FolderArchive.write(
        rule.path,
        selecting: { entry, status, _ in
          let path = Paths.resolved(String(decoding: entry.bytes, as: UTF8.self), in: rule.path)
          return wanted?.contains(path)
            ?? (status.st_mode & S_IFMT == S_IFDIR ? rule.mayContainMatches(path) : rule.matches(path))
        }, to: output)
    }
  }

  /// Uploads the archive to the rule's target, and creates the target's parent folders if they are missing.
  private func send(_ archive: @escaping ArchiveWriter, as user: String?) async throws {
    do { try await upload(archive, to: rule.target, as: user) } catch let error as APIError
      where error.code == .notFound
    {
      let parentEntry = TarEntry(
        name: Array(("." + Paths.parent(rule.target)).utf8), kind: .folder, attributes: FileAttributes(mode: 0o755))
      let folders: ArchiveWriter = { output in
        let writer = try TarWriter(output)
        try writer.add(parentEntry)
        try writer.finish()
      }
      try await upload(folders, to: "/", as: user)
      try await upload(archive, to: rule.target, as: user)
    }
  }

  private func upload(_ archive: @escaping ArchiveWriter, to path: String, as user: String?) async throws {
    let query = "?path=" + APIClient.segment(path) + (user.map { "&user=" + APIClient.segment($0) } ?? "")
    try await Transfer(Application.path(V1.Cell.kind, process.cell) + "/files" + query, application.client).upload {
      try await TarStream.write(archive, to: $0)
    }
  }
}
