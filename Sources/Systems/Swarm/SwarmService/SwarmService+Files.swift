import ClusterAPI
import Model
import System

/// Lets backups, the trash and moves between nodes handle the folders of swarms.
extension SwarmService: DataOwner, BackupParticipant {
  public var staging: String { swarms.folder + "/arriving" }

  public func files(of resource: Resource) -> [String: String] { ["swarm": path(of: resource)] }
  public func adopt(_ resource: Resource, from folder: String) throws {
    try Files.move(folder + "/swarm", over: path(of: resource))
  }

  /// Does nothing, because a swarm keeps looking for its folder until that is there.
  public func release(_ uid: String, hasLeft: Bool) {}

  /// Returns the logs that a backup leaves out: those of swarms with members on other nodes. A member that starts from
  /// an old log would contradict votes that the others remember. Without its log, it recovers from them.
  public func scratchFiles(in folder: String) throws -> [String] {
    guard folder == swarms.folder || folder.hasPrefix(swarms.folder + "/") else { return [] }
    let paths = folder == swarms.folder ? try Files.names(in: folder).map { "\(folder)/\($0)" } : [folder]
    return try paths.map(SwarmFolder.init).flatMap { swarm -> [String] in
      guard let record = try swarm.read(), record.hasRemoteMembers else { return [] }
      return record.members.map(swarm.folder(of:))
    }
  }

  private func path(of resource: Resource) -> String { "\(swarms.folder)/\(resource.metadata.uid)" }
}
