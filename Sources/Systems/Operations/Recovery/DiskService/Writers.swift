import AgentsSchema
import ContainersSchema
import JSON
import MachinesSchema
import Model
import Store

extension ResourceStore {
  /// What must be stopped for the files of a resource to stop growing.
  func writers(of key: ResourceKey) async throws -> Set<ResourceKey> {
    var direct = [key]
    if key.kind == V1.Volume.kind {
      var candidates: [Resource] = []
      for kind in [V1.Cell.kind, V1.Machine.kind, V1.Agent.kind] {
        candidates += try await all(kind: kind, owner: key.owner)
      }
      direct = candidates.filter { workload in
        workload.cellSpec.mounts.contains { $0.volume == key.name && $0.mode != .readOnly }
      }.map(\.key)
    }
    var writers: Set<ResourceKey> = []
    for var writer in direct {
      // A replica would be started again.
      for kind in [V1.Pod.kind, V1.Deployment.kind] where writer.kind == V1.Cell.kind {
        let whole = ResourceKey(owner: key.owner, kind: kind, name: String(writer.name.prefix { $0 != "/" }))
        if try await find(whole) != nil { writer = whole }
      }
      writers.insert(writer)
    }
    return writers
  }
}

extension Resource {
  /// `nil` for kinds whose files have a small limit of their own, or never grow.
  var stoppedSpec: JSON? {
    switch kind {
    case V1.Cell.kind, V1.Pod.kind, V1.Deployment.kind: spec.with(["stopped": true])
    // Hibernating writes the memory, which a stop would discard.
    case V1.Machine.kind, V1.Agent.kind:
      machineSpec.state == .running && phase != "Hibernated" ? spec.with(["state": "stopped"]) : .none
    default: .none
    }
  }
}
