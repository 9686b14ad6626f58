import AgentsSchema
import ContainersSchema
import JSON
import MachinesSchema
import Model
import Store

extension ResourceStore {
  /// Returns the workloads that must be stopped for the files of a resource to stop growing.
  func writers(of key: ResourceKey) async throws -> Set<ResourceKey> {
    var writers: Set<ResourceKey> = []
    for writer in try await directWriters(of: key) {
      // Stopping only a part of a replica would not last, because its pod or deployment starts it again.
      writers.insert(try await replicatedWorkload(around: writer) ?? writer)
    }
    return writers
  }

  /// Returns the users that can write to a volume. For any other kind it returns the resource itself.
  private func directWriters(of key: ResourceKey) async throws -> [ResourceKey] {
    guard key.kind == V1.Volume.kind else { return [key] }
    let writers = try await users(of: key).filter { user in
      kinds.references(of: user).contains { $0.target == key && $0.isWritable }
    }
    return writers.map(\.key)
  }

  /// Returns the stored pod or deployment that a resource is part of.
  private func replicatedWorkload(around key: ResourceKey) async throws -> ResourceKey? {
    for ancestor in try await ancestors(of: key) where [V1.Pod.kind, V1.Deployment.kind].contains(ancestor.kind) {
      if try await find(ancestor) != nil { return ancestor }
    }
    return nil
  }
}

extension Resource {
  /// The spec that stops this workload. It is `nil` if the workload does not run, and for kinds whose files never grow or
  /// have a small limit of their own.
  var stoppedSpec: JSON? {
    let isRunning: Bool
    switch kind {
    case V1.Cell.kind, V1.Pod.kind, V1.Deployment.kind: return spec.with(["stopped": true])
    case V1.Machine.kind: isRunning = Typed<V1.Machine>(expecting: self).spec.state == .running
    case V1.Agent.kind: isRunning = Typed<V1.Agent>(expecting: self).spec.state == .running
    default: return .none
    }
    // Hibernating writes the memory to disk, and a stop would discard it.
    return isRunning && phase != "Hibernated" ? spec.with(["state": "stopped"]) : .none
  }
}
