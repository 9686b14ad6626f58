import ClusterAPI
import MachineRuntime
import Model

/// Tells backups and the trash where the files of machines are.
extension MachineService: BackupParticipant {
  public func files(of resource: Resource) async -> [String: String] {
    await machines.fleet.path(of: resource.metadata.uid).map { ["machine": $0] } ?? [:]
  }

  public var nodeFiles: [String] { machines.fleet.guestFiles }

  public func retire(_ resource: Resource) async throws { _ = try await machines.fleet.halt(resource.metadata.uid) }

  public func reassign(_ folder: String, to resource: Resource) throws {
    try MachineFleet.reassign(folder + "/machine", to: resource.metadata.uid, name: resource.metadata.name)
  }

  public func scratchFiles(in folder: String) async -> [String] { await machines.fleet.scratchFiles(in: folder) }
}
