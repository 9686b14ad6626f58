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

/// Makes the files of a rule in one container like those on this machine.
struct FileSync: Sendable {
  private typealias Writing = @Sendable (@escaping (UnsafeRawBufferPointer) -> Bool) throws -> Void

  /// The paths of one `rm`, which travel in a URL.
  private static let deletionsMax = 20

  let rule: WatchRule
  let process: V1.Resource
  /// That of the container; `nil`: root.
  let user: String?
  let application: Application

  /// - Parameter changed: paths that match the rule; `nil`: all that exist.
  func run(_ changed: Set<String>?) async throws {
    let gone = (changed ?? []).filter { !Self.exists($0) }
    try await delete(gone)
    guard changed?.count != gone.count, Self.exists(rule.path) else { return }
    let archive = archive(of: changed?.subtracting(gone))
    do { try await send(archive, as: user) } catch let error as APIError
      where user != nil && error.code == .failedPrecondition
    {
      // Images often run as a user who may not write their own files.
      try await send(archive, as: nil)
    }
  }

  /// Also true of a link that leads nowhere, and of what cannot be looked at.
  private static func exists(_ path: String) -> Bool {
    var status = stat()
    return lstat(path, &status) == 0 || errno != ENOENT && errno != ENOTDIR
  }

  private func delete(_ gone: Set<String>) async throws {
    // The target itself is deleted only if it is a file: a folder has files of the image too.
    if gone.contains(rule.path), !rule.wasFolder {
      try await application.output(of: ["rm", "-f", "--", rule.target], beside: process)
    }
    let inner = gone.subtracting([rule.path])
    let targets = inner.filter { !inner.contains(Paths.parent($0)) }.sorted().compactMap { path in
      Paths.parts(of: path, below: rule.path).map { Paths.resolved($0.joined(separator: "/"), in: rule.target) }
    }
    for start in stride(from: 0, to: targets.count, by: Self.deletionsMax) {
      try await application.output(
        of: ["rm", "-rf", "--"] + targets.dropFirst(start).prefix(Self.deletionsMax), beside: process)
    }
  }

  private func archive(of changed: Set<String>?) -> Writing {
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
          return wanted?.contains(path) ?? (status.st_mode & S_IFMT == S_IFDIR ? rule.enters(path) : rule.matches(path))
        }, to: output)
    }
  }

  private func send(_ archive: @escaping Writing, as user: String?) async throws {
    do { try await upload(archive, to: rule.target, as: user) } catch let error as APIError
      where error.code == .notFound
    {
      let above = TarEntry(
        name: Array(("." + Paths.parent(rule.target)).utf8), kind: .folder, attributes: FileAttributes(mode: 0o755))
      let folders: Writing = { output in
        let writer = try TarWriter(output)
        try writer.add(above)
        try writer.finish()
      }
      try await upload(folders, to: "/", as: user)
      try await upload(archive, to: rule.target, as: user)
    }
  }

  private func upload(_ archive: @escaping Writing, to path: String, as user: String?) async throws {
    let query = "?path=" + APIClient.segment(path) + (user.map { "&user=" + APIClient.segment($0) } ?? "")
    try await Transfer(Application.path(V1.Cell.kind, process.cell) + "/files" + query, application.client).upload {
      try await TarStream.write(archive, to: $0)
    }
  }
}
