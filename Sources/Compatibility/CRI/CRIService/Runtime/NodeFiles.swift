import GRPC
import Glibc
import Node
import System

/// What a container needs of the node's files. Blocks.
enum NodeFiles {
  /// Creates the folders that are missing, as kubelets expect, and resolves links.
  static func prepare(_ cell: CellConfiguration, logFile: String?) throws -> CellConfiguration {
    var cell = cell
    if let logFile { try Files.makeDirectories(CleanPath.absolute(logFile + "/.."), mode: 0o755) }
    for (index, mount) in cell.provided.enumerated() {
      guard case .bind(let path, let target, let readOnly, _, let keepsOwners) = mount else { continue }
      if !Files.exists(path) { try Files.makeDirectories(CleanPath.absolute(path), mode: 0o755) }
      let source = Files.resolved(path)
      try check(cell.exposure.binds[target]?.propagation ?? .none, of: source)
      cell.provided[index] = .bind(source: source, target: target, readOnly: readOnly, keepsOwners: keepsOwners)
    }
    if cell.exposure.isPrivileged { cell.devices = try CellDevice.allOnHost() + cell.devices }
    return cell
  }

  private static func check(_ propagation: Exposure.Bind.Propagation, of source: String) throws {
    guard try propagation.works(at: source) else {
      throw GRPCError(.failedPrecondition, "\(source) is not on a shared mount, which propagation needs")
    }
  }
}
