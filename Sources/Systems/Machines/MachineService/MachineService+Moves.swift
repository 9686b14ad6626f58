import ClusterAPI
import JSON
import MachineRuntime
import MachinesSchema
import Model

extension MachineService: DataKeeper {
  public func checkArrival(of resource: Resource) throws {
    let options = machines.fleet.options
    guard let machine = Typed<V1.Machine>(resource) else {
      return try options.check(driver: Typed<V1.MachineSnapshot>(resource)?.status.driver ?? options.driver)
    }
    let spec = machine.spec
    let uses = [
      ("kernel", spec.kernel != nil), ("disks", !spec.disks.isEmpty),
      ("mounts", spec.mounts.contains { $0.source != nil }),
    ]
    if let (field, _) = uses.first(where: \.1) {
      throw APIError(.failedPrecondition, "spec.\(field) names files of its node; copy them, and declare it again")
    }
    try options.check(driver: machine.status.driver ?? options.driver)
  }

  public func halt(_ resources: [Resource]) async throws -> [String: [String: String]] {
    var parts: [String: [String: String]] = [:]
    for uid in resources.map(\.metadata.uid) { parts[uid] = try await machines.fleet.halt(uid).map { ["machine": $0] } }
    return parts
  }

  /// The control loop boots it again.
  public func release(_ uid: String, hasLeft: Bool) {}

  public func receive(_ resource: Resource, _ parts: [ArrivingPart], into folder: String) async throws {
    for part in parts {
      guard part.name == "machine" else { throw part.unknown }
      try await part.unpack(into: folder + "/machine")
      try await machines.fleet.accept(
        folder + "/machine", as: resource.metadata.uid, owner: resource.metadata.owner, name: resource.metadata.name)
    }
  }

  public func adopt(_ resource: Resource, from folder: String) async throws {
    if resource.kind == SnapshotCore.definition.kind {
      try await machines.fleet.snapshots.adopt(folder + "/machine", as: resource.metadata.uid)
    } else {
      try await machines.fleet.adopt(folder + "/machine", as: resource.metadata.uid)
    }
  }
}
