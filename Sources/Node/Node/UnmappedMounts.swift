import CLinux
import System

extension CellConfiguration {
  /// Whether a mount is made even if its file system, such as NFS, has no idmapped mounts. Volumes would be unusable
  /// then, and nothing would tell the owner of a machine.
  func mayLoseOwners(_ mount: Mount) -> Bool {
    guard case .bind(let source, _, let readOnly, _, let keepsOwners) = mount else { return false }
    return role == .declared && !readOnly && keepsOwners != false && !isLent(source)
  }
}

extension Cell {
  /// Returns the directory on which its root is assembled. Only a cell that may get the notice below needs its own.
  func makeStage() throws(SystemError) -> String {
    let hasOwn = configuration.mounts.contains(where: configuration.mayLoseOwners)
    let stage = hasOwn ? context.directories.stage(id) : context.directories.sharedStage
    try Files.makeDirectory(stage, mode: 0o700)
    return stage
  }

  /// What its owner should know about writable mounts that the supervisor had to make without mapped owners.
  nonisolated func mountNotice() -> String? {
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
