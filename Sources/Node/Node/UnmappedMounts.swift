import CLinux
import System

extension CellConfiguration {
  /// Returns whether a mount is made even if its file system, such as NFS, does not support idmapped mounts. That
  /// excludes volumes, which would be unusable, and machines, whose owners would get no notice.
  func mayLoseOwners(_ mount: Mount) -> Bool {
    guard case .bind(let source, _, let readOnly, _, let keepsOwners) = mount else { return false }
    return role == .declared && !readOnly && keepsOwners != false && !isLent(source)
  }
}

extension Cell {
  /// Creates and returns the directory on which the cell's root is assembled. Only a cell that may get a
  /// ``mountNotice()`` needs one of its own.
  func makeStage() throws(SystemError) -> String {
    let needsOwnStage = configuration.mounts.contains(where: configuration.mayLoseOwners)
    let stage = needsOwnStage ? context.directories.stage(id) : context.directories.sharedStage
    try Files.makeDirectory(stage, mode: 0o700)
    return stage
  }

  /// Returns the warnings for the cell's owner about its mounts.
  nonisolated func mountNotice() -> String? {
    let notices = [unmappedMountsNotice(), configuration.propagationNotice()].compactMap(\.self)
    return notices.isEmpty ? nil : notices.joined(separator: "; ")
  }

  /// Returns a warning for the cell's owner about writable mounts that the supervisor had to make without mapping their
  /// owners.
  private nonisolated func unmappedMountsNotice() -> String? {
    guard configuration.mounts.contains(where: configuration.mayLoseOwners),
      let list = try? Files.read("\(context.directories.stage(id))/\(AI_UNMAPPED_FILE)")
    else { return nil }
    let targets = list.split(separator: 0).prefix(3).map { String(decoding: $0.prefix(200), as: UTF8.self) }
    return
      "\(targets.joined(separator: ", ")) can be written only where every account of the node may write, because a "
      + "file system there has no idmapped mounts; to write as the node's users, set namespaces.user: false "
      + "(--userns host, or userns_mode: host in Compose)"
  }
}
