import ClusterAPI
import Model
import System

extension SwarmService: DataOwner, BackupParticipant {
  public var staging: String { swarms.folder + "/arriving" }

  public func files(of resource: Resource) -> [String: String] { ["swarm": path(of: resource)] }
  public func adopt(_ resource: Resource, from folder: String) throws {
    try Files.move(folder + "/swarm", over: path(of: resource))
  }
  /// It looks for its folder until that is there.
  public func release(_ uid: String, hasLeft: Bool) {}

  /// A member that starts from an old log would contradict votes that members on other nodes remember. Without its log,
  /// it recovers from those.
  public func scratchFiles(in folder: String) throws -> [String] {
    guard folder == swarms.folder || folder.hasPrefix(swarms.folder + "/") else { return [] }
    let paths = folder == swarms.folder ? try Files.names(in: folder).map { "\(folder)/\($0)" } : [folder]
    return try paths.map(SwarmFolder.init).flatMap { swarm -> [String] in
      guard let record = try swarm.read(), record.seats.count > record.members.count else { return [] }
      return record.members.map(swarm.folder(of:))
    }
  }

  private func path(of resource: Resource) -> String { "\(swarms.folder)/\(resource.metadata.uid)" }
}
