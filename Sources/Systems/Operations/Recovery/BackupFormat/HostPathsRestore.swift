import Glibc
import Model
import System

/// Restores all host paths of a backup while no workload runs. Where files are in the way, the restored ones are put
/// beside them.
public struct HostPathsRestore: Sendable {
  /// Where the files of one host path are after the restore.
  public struct Outcome: Sendable {
    public let path: String
    /// Whether they are at that path, and not beside it.
    public let isInPlace: Bool
    public let sentence: String
  }

  private var restores: [(hostPath: Manifest.Folder, isBeside: Bool, restore: HostPathRestore)] = []

  /// Downloads the host paths into temporary folders.
  ///
  /// - Parameter reserved: The daemon's own folders.
  public init(_ download: Download, reserved: [String], report: @escaping Restic.ProgressHandler) async throws {
    let hostPaths = download.manifest.hostPaths
    for hostPath in hostPaths {
      report("downloading " + hostPath.path)
      do {
        let isBeside = !HostPathRestore.isVacant(Files.resolved(hostPath.path))
        let target = isBeside ? Self.freePath("\(hostPath.path).restored-\(download.snapshot.run.id)") : hostPath.path
        let restore = try HostPathRestore(target: target, writable: [], reserved: reserved.map(Files.resolved))
        restores.append((hostPath, isBeside, restore))
        try await download.fetchHostPath(hostPath.path, into: restore.output, report)
      } catch {
        cleanUp()
        let message = (error as? APIError)?.message ?? "\(error)"
        throw APIError(
          .failedPrecondition, "\(message)\nto restore all but \(hostPath.path), add --without \(hostPath.path)")
      }
    }
  }

  /// Returns the path, with a number added if it exists.
  private static func freePath(_ path: String) -> String {
    var candidate = path
    var number = 1
    while Files.exists(candidate) {
      number += 1
      candidate = "\(path)-\(number)"
    }
    return candidate
  }

  /// Moves the host paths into their places. It blocks.
  ///
  /// - Parameter rehearsed: The paths that an earlier rehearsal has filled. Their files are moved aside.
  public func commit(replacing rehearsed: Set<String>) throws -> [Outcome] {
    try restores.map { hostPath, isBeside, restore in
      try restore.commit()
      let path = hostPath.path
      let target = restore.target.absolute
      let missingLinks = hostPath.aliases.filter { !Files.exists($0) }
      let advice =
        missingLinks.isEmpty ? "" : "; workloads need a link to it at " + missingLinks.joined(separator: ", ")
      guard isBeside else { return Outcome(path: path, isInPlace: true, sentence: "\(target) restored" + advice) }
      let aside = Self.freePath(path + ".rehearsed")
      // A mount point cannot be renamed.
      guard rehearsed.contains(path), rename(path, aside) == 0 else {
        let sentence = "\(path) exists and was NOT changed; the files of the backup are in \(target)"
        return Outcome(path: path, isInPlace: false, sentence: sentence + advice)
      }
      try Files.rename(target, to: path)
      let sentence = "\(path) restored; the files of the rehearsal are in \(aside)"
      return Outcome(path: path, isInPlace: true, sentence: sentence + advice)
    }
  }

  /// Removes the temporary folders. It blocks.
  public func cleanUp() { for entry in restores { entry.restore.cleanUp() } }
}
