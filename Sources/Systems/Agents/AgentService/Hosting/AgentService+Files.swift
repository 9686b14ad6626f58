import ClusterAPI
import Model
import NodeAPI
import Protobuf
import System

extension AgentService {
  public var skipsTrash: Bool { true }

  public func files(of resource: Resource) throws -> [String: String] {
    let folder = "\(fleet.directory)/\(resource.metadata.uid)"
    guard let record = try Self.record(in: folder) else { return [:] }
    var files = ["agent": folder]
    for id in record.sandboxes {
      files[id] = record.lineage?.isMachine == true ? fleet.machines.folder(id) : fleet.cells.folder(id)
    }
    return files
  }

  public func reassign(_ folder: String, to resource: Resource) throws {
    guard var record = try Self.record(in: folder + "/agent") else {
      throw APIError(.failedPrecondition, "the backup has no record of the agent")
    }
    let isMachine = record.lineage?.isMachine == true
    func renamed(_ sandbox: Kept.Copy) throws -> Kept.Copy {
      var copy = sandbox
      copy.id = Templates.newID()
      try Files.move("\(folder)/\(sandbox.id)", over: "\(folder)/\(copy.id)")
      if isMachine { try fleet.machines.reassign("\(folder)/\(copy.id)", to: copy.id) }
      return copy
    }
    record.sandbox = try record.sandbox.map(renamed)
    record.checkpoints = try record.checkpoints.map(renamed)
    record.discarded = []
    record.portKey = []
    try Files.replace(folder + "/agent/record", with: record.serialized(), mode: 0o600, durable: false)
  }
}
