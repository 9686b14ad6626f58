import ClusterAPI
import Model
import System

/// Tells backups and the trash where the files of volumes are.
extension VolumeService: BackupParticipant {
  public func files(of resource: Resource) -> [String: String] {
    let folder = VolumeFolder(path: "\(Self.directory(folders))/\(resource.metadata.uid)")
    let hasFiles = folder.old.exists || Files.isDirectory(folder.live.data) || Files.exists(folder.live.sized.image)
    return hasFiles ? ["live": folder.live.folder] : [:]
  }

  public func retire(_ resource: Resource) async throws { try await volumes[resource.metadata.uid]?.retire() }
  public func reassign(_ folder: String, to resource: Resource) {}

  /// Returns the files that a backup leaves out: the disk images of volumes with a size, and unfinished new contents.
  ///
  /// A backup takes the files inside such a volume instead. They are mostly unchanged the next time, which the image
  /// never is.
  public func scratchFiles(in folder: String) throws -> [String] {
    let directory = Self.directory(folders)
    guard folder == directory || folder.hasPrefix(directory + "/") else { return [] }
    // The folder is either that of all volumes, or the live storage of one.
    let isAllVolumes = folder == directory
    let volumeFolders = isAllVolumes ? try Files.names(in: folder).map { VolumeFolder(path: "\(folder)/\($0)") } : []
    let storages = isAllVolumes ? volumeFolders.map(\.live) : [Storage(folder: folder)]
    if !isAllVolumes, case let data = Storage(folder: folder).data,
      !Files.isDirectory(data) || !Files.resolved(data).hasPrefix(Files.resolved(folder) + "/")
    {
      throw APIError(.failedPrecondition, "its files are not mounted, or are a link to another place")
    }
    let images = storages.filter(\.sized.isMounted).map(\.sized.image)
    let unfinished = volumeFolders.map(\.new).filter(\.exists).map(\.folder)
    return images + unfinished
  }
}
