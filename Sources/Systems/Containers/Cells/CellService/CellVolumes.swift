import Control
import Node
import NodeAPI

extension CellSpec {
  var volumes: [VolumeMount] {
    mounts.compactMap { if case .volume(let mount) = $0.source { mount } else { nil } }
  }

  /// Returns the identifiers of the backups for which the cell must be paused.
  func backups(_ view: WorkloadView) -> [String] {
    volumes.filter(\.isWritable).compactMap {
      VolumeAccess.backup(in: view.values[$0.resource(of: view.resource.metadata.owner)])
    }
  }
}

extension CellSupplies {
  /// Adds the volumes of a spec to the mounts of a cell, which must already have its image.
  func mountVolumes(of spec: CellSpec, in cell: inout CellConfiguration) async throws(NodeFailure) {
    if volumes == nil, !spec.volumes.isEmpty {
      throw NodeFailure(.node, code: VolumeMount.missingReason, message: "this daemon has no volumes")
    }
    try await volumes?.mount(spec.volumes, in: &cell)
  }
}
