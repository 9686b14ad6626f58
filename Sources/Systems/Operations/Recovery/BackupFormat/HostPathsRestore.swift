import Model
import System

/// Restores all host paths of a backup while no workload runs. Where files are in the way, the restored ones are put
/// beside them.
public struct HostPathsRestore: Sendable {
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
        let target = isBeside ? Self.freePath(beside: hostPath.path, run: download.snapshot.run.id) : hostPath.path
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

  private static func freePath(beside path: String, run: String) -> String {
    var candidate = "\(path).restored-\(run)"
    var number = 1
    while Files.exists(candidate) {
      number += 1
      candidate = "\(path).restored-\(run)-\(number)"
    }
    return candidate
  }

  /// Moves the host paths into their places. It blocks.
  ///
  /// - Returns: For each, a sentence that says where it is.
  public func commit() throws -> [String] {
    try restores.map { hostPath, isBeside, restore in
      try restore.commit()
      let target = restore.target.absolute
      let missingLinks = hostPath.aliases.filter { !Files.exists($0) }
      let advice =
        missingLinks.isEmpty ? "" : "; workloads need a link to it at " + missingLinks.joined(separator: ", ")
      guard isBeside else { return "\(target) restored" + advice }
      return "\(hostPath.path) exists and was NOT changed; the files of the backup are in \(target)" + advice
    }
  }

  /// Removes the temporary folders. It blocks.
  public func cleanUp() { for entry in restores { entry.restore.cleanUp() } }
}
