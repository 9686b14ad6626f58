import Control
import Node
import NodeAPI

extension CellSpec {
  static let noVolume = "NoVolume"

  var volumes: [VolumeMount] {
    mounts.compactMap { if case .volume(let mount) = $0.source { mount } else { nil } }
  }

  /// `nil`: all its volumes can be mounted.
  func waitForVolumes(_ view: WorkloadView) -> Progress? {
    for mount in volumes {
      let access = VolumeAccess(values(of: mount, view))
      if let conflict = VolumeAccess.conflict(of: mount, in: view.resource.metadata.name, values(of: mount, view)) {
        return Progress(phase: "Pending", reason: VolumeAccess.conflictReason, message: conflict, isUpdated: false)
      }
      if access == .open { continue }
      let message =
        access.map { "waiting for the \($0) of volume \(mount.name)" }
        ?? "waiting for volume \(mount.name), which does not exist, is not ready or is being deleted"
      return Progress(phase: "Pending", reason: Self.noVolume, message: message, isUpdated: false)
    }
    return nil
  }

  /// The backups of its volumes for which it is to be paused.
  func backups(_ view: WorkloadView) -> [String] {
    volumes.filter(\.isWritable).compactMap { VolumeAccess.backup(in: values(of: $0, view)) }
  }

  private func values(of mount: VolumeMount, _ view: WorkloadView) -> ValueDigests? {
    view.values[mount.resource(of: view.resource.metadata.owner)]
  }
}

extension CellSupplies {
  /// - Parameter cell: has its image already.
  func mountVolumes(of spec: CellSpec, in cell: inout CellConfiguration) async throws(NodeFailure) {
    // Those that the image fills come first: a `subPath` that is created would make the volume not empty.
    for mount in spec.volumes.filter(\.copies) + spec.volumes.filter({ !$0.copies }) {
      guard let volumes else {
        throw NodeFailure(.node, code: CellSpec.noVolume, message: "this daemon has no volumes")
      }
      let directory = try await volumes.lend(mount, to: cell)
      cell.lentDirectories.append(directory)
      cell.mounts.append(mount.mount(from: directory))
    }
  }
}
