import ClusterAPI
import Model
import System

extension VolumeService: BackupParticipant {
  public func files(of resource: Resource) -> [String: String] {
    let folder = VolumeFolder(path: "\(Self.directory(folders))/\(resource.metadata.uid)")
    let hasFiles = folder.old.exists || Files.isDirectory(folder.live.data) || Files.exists(folder.live.sized.image)
    return hasFiles ? ["live": folder.live.folder] : [:]
  }

  public func retire(_ resource: Resource) async throws { try await volumes[resource.metadata.uid]?.retire() }
  public func reassign(_ folder: String, to resource: Resource) {}

  /// Of a volume with a size, a backup has the files. Those are mostly unchanged the next time; its image never is.
  public func scratchFiles(in folder: String) throws -> [String] {
    let directory = Self.directory(folders)
    guard folder == directory || folder.hasPrefix(directory + "/") else { return [] }
    let all = folder == directory ? try Files.names(in: folder).map { VolumeFolder(path: "\(folder)/\($0)") } : []
    let storages = folder == directory ? all.map(\.live) : [Storage(folder: folder)]
    if folder != directory, case let data = Storage(folder: folder).data,
      !Files.isDirectory(data) || !Files.resolved(data).hasPrefix(Files.resolved(folder) + "/")
    {
      throw APIError(.failedPrecondition, "its files are not mounted, or are a link to another place")
    }
    return storages.filter(\.sized.isMounted).map(\.sized.image) + all.map(\.new).filter(\.exists).map(\.folder)
  }
}
