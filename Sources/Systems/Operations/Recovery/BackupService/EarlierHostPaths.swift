import BackupFormat
import JSON
import Model
import System

/// What the earlier runs of a Backup have saved of this node's host paths. A later run must not lack it unnoticed, since
/// the earlier backups expire.
struct EarlierHostPaths: Sendable, Equatable {
  /// The real paths that were saved for a project.
  var ofProjects: [String] = []
  /// The real paths that were saved only because `spec.include` named them.
  var included: [String] = []
  /// The mount points at, above and below these paths.
  var mountPoints: [String] = []

  func contains(_ path: String) -> Bool { ofProjects.contains(path) || included.contains(path) }

  /// Returns the record without its disks, and without the paths that are gone. It blocks.
  func withoutMissing() -> EarlierHostPaths {
    let isPresent = { (path: String) in HostPath(at: path)?.real == path }
    return EarlierHostPaths(ofProjects: ofProjects.filter(isPresent), included: included.filter(isPresent))
  }
}

extension EarlierHostPaths {
  /// Reads the record of a Backup, which is empty before its first run.
  init(of plan: String, _ repository: NodeRepository) throws {
    let (pathsFile, mountsFile) = try Self.files(of: plan, repository)
    let paths = try Self.read(pathsFile)
    self.init(
      ofProjects: paths["ofProjects"].words, included: paths["included"].words,
      mountPoints: try Self.read(mountsFile)["mountPoints"].words)
  }

  func save(of plan: String, _ repository: NodeRepository) throws {
    let (pathsFile, mountsFile) = try Self.files(of: plan, repository)
    let paths: JSON = ["ofProjects": JSON(texts: ofProjects), "included": JSON(texts: included)]
    let mounts: JSON = ["mountPoints": JSON(texts: mountPoints)]
    try Files.replace(pathsFile, with: paths.bytes(), mode: 0o600, durable: true)
    try Files.replace(mountsFile, with: mounts.bytes(), mode: 0o600, durable: true)
  }

  /// The mount points have a file of their own, which a restore drops, since the new host has other disks.
  private static func files(of plan: String, _ repository: NodeRepository) throws -> (paths: String, mounts: String) {
    (try repository.markerPath("host-paths-" + plan), try repository.markerPath(plan + StateRestore.mountRecordSuffix))
  }

  private static func read(_ file: String) throws -> JSON {
    guard Files.exists(file) else { return [:] }
    do { return try JSON.parse(Files.read(file, limit: 16 << 20)) } catch {
      throw APIError(.failedPrecondition, "\(file) cannot be read (\(error.message)); delete it")
    }
  }
}
