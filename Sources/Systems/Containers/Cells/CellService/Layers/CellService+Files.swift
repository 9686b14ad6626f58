import ClusterAPI
import ContainersSchema
import Control
import Model

/// Makes the writable layers of cells available to the trash, backups and quotas.
extension CellService: DataOwner, BackupParticipant {
  private var layers: WritableLayers? { cells.supplies.layers }

  public var staging: String { state + "/images/arriving" }

  public func use(_ trash: any DataTrash) { layers?.trash.withLock { $0 = trash } }

  public func files(of resource: Resource) -> [String: String] {
    guard let folder = layers?.folder(resource.metadata.uid), folder.isKept else { return [:] }
    return ["layer": folder.path]
  }

  public func temporaryFiles(of resource: Resource) -> [String] {
    let uid = resource.metadata.uid
    let layer = LayerFolder(ofCell: uid, state: state)
    return ["\(state)/node/cells/\(uid)/emptyDirs"] + (layer.isKept ? [] : [layer.path])
  }

  public func copy(of resource: Resource) -> Resource { resource.bareCell }
  /// Does nothing, because ``adopt(_:from:)`` rewrites the layer's record.
  public func reassign(_ folder: String, to resource: Resource) {}

  public func adopt(_ resource: Resource, from folder: String) async throws {
    guard let cell = Typed<V1.Cell>(resource) else { return }
    try await layers?.adopt(LayerFolder(path: folder + "/layer"), for: cell)
  }

  /// Does nothing, because a cell looks for its layer when it is created.
  public func release(_ uid: String, hasLeft: Bool) {}

  public func scratchFiles(in folder: String) async -> [String] {
    guard folder == state + "/node" else { return [] }
    return await node.list().map(\.configuration).filter { !$0.emptyDirs.isEmpty }.map {
      "\(folder)/cells/\($0.id)/emptyDirs"
    }
  }
}
