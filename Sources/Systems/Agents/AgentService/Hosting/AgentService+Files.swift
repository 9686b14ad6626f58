import ClusterAPI
import Model
import NodeAPI
import Protobuf
import System

/// The files of agents, for backups and deletion.
extension AgentService {
  /// Deleting an agent erases its data at once.
  public var skipsTrash: Bool { true }

  /// Returns the agent's folder under the name `agent`, and the folder of each sandbox under its id.
  public func files(of resource: Resource) throws -> [String: String] {
    let folder = "\(fleet.directory)/\(resource.metadata.uid)"
    guard let record = try Self.record(in: folder) else { return [:] }
    var files = ["agent": folder]
    for id in record.sandboxes {
      files[id] = record.isMachine ? fleet.machines.folder(id) : fleet.cells.folder(id)
    }
    return files
  }

  /// Turns a restored copy of an agent's files into those of a new agent. Its sandboxes get new ids, and the URLs of
  /// the original's ports do not open it.
  public func reassign(_ folder: String, to resource: Resource) throws {
    guard var record = try Self.record(in: folder + "/agent") else {
      throw APIError(.failedPrecondition, "the backup has no record of the agent")
    }
    let isMachine = record.isMachine
    func movedToNewID(_ sandbox: Kept.Copy) throws -> Kept.Copy {
      var copy = sandbox
      copy.id = Templates.newID()
      try Files.move("\(folder)/\(sandbox.id)", over: "\(folder)/\(copy.id)")
      if isMachine { try fleet.machines.reassign("\(folder)/\(copy.id)", to: copy.id) }
      return copy
    }
    record.sandbox = try record.sandbox.map(movedToNewID)
    record.checkpoints = try record.checkpoints.map(movedToNewID)
    record.discarded = []
    record.portKey = []
    try Files.replace(folder + "/agent/record", with: record.serialized(), mode: 0o600, durable: false)
  }
}
