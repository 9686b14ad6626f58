import Model
import System

/// Resolves and checks the paths on the node that a cell declares. The supervisor follows no link that appears
/// afterwards.
struct HostSources {
  var folders: UserFolders
  /// The daemon's own directories, which cells may not mount.
  var hidden: [String]

  /// Returns the configuration with the real paths of its root, mounts and devices.
  func resolved(_ cell: CellConfiguration) throws(NodeError) -> CellConfiguration {
    var resolved = cell
    var writable: [String] = []
    resolved.devices = try cell.devices.map { device throws(NodeError) in try files(of: device, in: cell) }.flatMap {
      $0
    }
    if !cell.root.isImage {
      resolved.root.layers = try cell.root.layers.map { layer throws(NodeError) in
        try requireVisible(resolve(layer, isModest: false, in: cell, field: "root.path"), field: "root.path")
      }
      if cell.root.mode == .readWrite { writable += resolved.root.layers }
    }
    for (index, mount) in cell.mounts.enumerated() {
      guard case .bind(let source, let target, let readOnly, let recursive, let keepsOwners) = mount else { continue }
      if cell.isLent(source) { continue }
      let field = cell.sourceFields[source] ?? "mounts.source"
      let isModest = readOnly && keepsOwners != true && cell.exposure.propagatingBinds[target] == nil
      let real = try resolve(source, isModest: isModest, in: cell, field: field)
      resolved.mounts[index] = .bind(
        source: try requireVisible(real, field: "mounts[\(index)].source"), target: target, readOnly: readOnly,
        recursive: recursive, keepsOwners: keepsOwners)
      if real != source { resolved.declaredSources[target] = source }
      if !readOnly { writable.append(real) }
    }
    try recordWritable(writable, of: cell)
    return resolved
  }

  /// Returns the new real paths of the mount sources whose links have changed since the container was created, by mount
  /// target.
  ///
  /// A container can cause its own restart, so a link that a cell can change must not widen what it sees.
  func moved(in cell: CellConfiguration, among cells: () -> [CellConfiguration]) throws(NodeError) -> [String: String] {
    var moved: [String: String] = [:]
    for case .bind(let original, let target, let readOnly, _, let keepsOwners) in cell.mounts
    where !cell.isLent(original) {
      let declared = cell.declaredSources[target] ?? original
      let field = cell.sourceFields[declared] ?? "mounts.source"
      let isModest = readOnly && keepsOwners != true && cell.exposure.propagatingBinds[target] == nil
      let real = try resolve(declared, isModest: isModest, in: cell, field: field)
      guard real != original else { continue }
      guard let found = HostPath(at: declared), found.real == real else {
        throw .invalid(field: field, message: "\(declared) does not exist on the node")
      }
      // The masks that hide the daemon's files in a mount were chosen for its original source.
      let hasMasks = hidden.contains { $0.isWithin(real) || $0.isWithin(original) }
      if hasMasks || cells().flatMap(Self.writablePaths).contains(where: found.hasLink(leadingOutOf:)) {
        throw .invalid(
          field: field,
          message: "\(declared) has a changed symbolic link that a restart does not follow, since it leads out of a "
            + "directory that a cell can write, or to one with the daemon's files; create the container again")
      }
      moved[target] = try requireVisible(real, field: field)
      if !readOnly { try recordWritable([real], of: cell) }
    }
    return moved
  }

  /// Returns the paths on the node that a cell can write: its root and its writable bind mounts.
  private static func writablePaths(of cell: CellConfiguration) -> [String] {
    var paths = cell.root.mode == .readWrite ? cell.root.layers : []
    for case .bind(let original, let target, false, _, _) in cell.mounts {
      paths += [original, Files.resolved(cell.declaredSources[target] ?? original)]
    }
    return paths
  }

  /// Records the directories that the cell's owner can write, since links in them cannot be trusted later.
  private func recordWritable(_ writable: [String], of cell: CellConfiguration) throws(NodeError) {
    guard let limit = cell.pathLimit else { return }
    do throws(SystemError) {
      for path in writable { try folders.note(path, writableBy: cell.owner, within: limit) }
    } catch { throw NodeError(error, step: "record writable directories") }
  }

  /// Resolves the source of a device, and returns that device or, for a directory, the devices in it.
  private func files(of device: CellDevice, in cell: CellConfiguration) throws(NodeError) -> [CellDevice] {
    var device = device
    // The links of udev are followed at each start, since a device that is plugged in again may get another name.
    let isManagedByUdev = device.source.isWithin("/dev") && !device.source.isWithin("/dev/shm")
    if !isManagedByUdev || cell.pathLimit?.applies(to: device.source) == true {
      device.source = try resolve(device.source, isModest: false, in: cell, field: "devices.source")
      device.followsLinks = false
    }
    return try device.files()
  }

  /// Returns the real path of a source, or throws if the cell may not use it.
  ///
  /// - Parameter isModest: Whether the path is mounted read-only, with the access of an unprivileged account.
  private func resolve(_ path: String, isModest: Bool, in cell: CellConfiguration, field: String) throws(NodeError)
    -> String
  {
    do throws(UserFolders.Refusal) {
      return try folders.resolve(path, isModest: isModest, within: cell.pathLimit)
    } catch {
      throw .invalid(field: field, message: error.message)
    }
  }

  /// Returns the path, or throws if it lies in one of the daemon's own directories.
  private func requireVisible(_ real: String, field: String) throws(NodeError) -> String {
    guard let hiddenDirectory = hidden.first(where: { real.isWithin($0) }) else { return real }
    throw .invalid(field: field, message: "\(hiddenDirectory) belongs to the daemon and is hidden from cells")
  }
}
