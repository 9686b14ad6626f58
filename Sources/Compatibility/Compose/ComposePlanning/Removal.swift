import AgentsSchema
import CommonSchema
import ComposeFormat
import ComposeTranslation
import ContainersSchema
import JSON
import MachinesSchema
import Model
import OperationsSchema

/// What `up` deletes before it starts anything, and what it leaves.
package struct Orphans: Sendable {
  /// Pods, and then the secrets and configs that were theirs alone.
  package var deleted: [[V1.Resource]]
  /// The services that run, but are no longer in the file.
  package var services: [String]

  package init(of translation: Translation, _ api: some ProjectAPI, removes: Bool) async throws {
    // A service that has moved into another's pod must not run twice.
    let moved = Set(translation.workloads.flatMap { $0.services.dropFirst().map(\.name) })
    func isOrphan(_ resource: V1.Resource) -> Bool {
      let service = resource.label(Names.serviceLabel)
      return !service.isEmpty && translation.project.service(service) == nil
    }
    let pods = try await api.list(V1.Pod.kind)
    services = pods.filter(isOrphan).map { $0.label(Names.serviceLabel) }
    deleted = [pods.filter { moved.contains($0.label(Names.serviceLabel)) || removes && isOrphan($0) }]
    for kind in [V1.Secret.kind, V1.Config.kind] where removes {
      deleted.append(try await api.list(kind).filter(isOrphan))
    }
  }
}

extension ProjectAPI {
  /// What `down` deletes after the pods, unless something else uses it.
  package func declared(withVolumes: Bool) async throws -> [V1.Resource] {
    var all: [V1.Resource] = []
    for kind in [V1.Secret.kind, V1.Config.kind, V1.Network.kind] + (withVolumes ? [V1.Volume.kind] : []) {
      all += try await list(kind)
    }
    return all
  }

  /// The names of the anonymous volumes that are the service's own, and not those of `volumes_from`.
  package func anonymousVolumes(of service: String, in spec: V1.Pod.Spec) -> [String] {
    let pod = Names.resource("\(name)-\(service)")
    return spec.containers.filter { $0.name == Names.resource(service) }.flatMap(\.mounts).compactMap { mount in
      mount.volume == Names.anonymousVolume(of: pod, mount.target) ? mount.volume : nil
    }
  }

  /// For each resource that a workload refers to, one that does; both by their identity.
  ///
  /// - Parameter pods: these and their cells do not count.
  package func users(besides pods: [Pod]) async throws -> [String: String] {
    let leaving = Set(pods.map(\.name))
    var users: [String: String] = [:]
    for kind in [V1.Cell.kind, V1.Pod.kind, V1.Machine.kind, V1.Agent.kind] {
      let mayLeave = kind == V1.Cell.kind || kind == V1.Pod.kind
      for other in try await listAll(kind) where !mayLeave || !leaving.contains(String(other.name.prefix { $0 != "/" }))
      {
        for identity in other.uses { users[identity] = other.identity }
      }
    }
    return users
  }
}

extension V1.Resource {
  /// What a workload refers to, such as `volume shop-data`. Machines and agents have mounts and a network as cells do.
  package var uses: [String] {
    let spec = podSpec
    let containers = spec.containers + spec.initContainers.map { V1.Pod.Spec.Container($0.json) }
    let mounts = containers.flatMap(\.mounts) + cellSpec.mounts
    let environments =
      containers.map { $0[.environment] } + [agentSpec[.environment], machineSpec.process?[.environment]]
    let variables = environments.flatMap {
      V1.Process.Spec(fields: [.environment: $0]).environment.compactMap(\.value.value)
    }
    let credentials = kind == V1.Agent.kind ? self.spec.secretNames : []
    let names = [
      "volume": mounts.map(\.volume), "secret": mounts.map(\.secret) + variables.map(\.secret) + credentials,
      "config": mounts.map(\.config) + variables.map(\.config),
      "network": [spec.network?.name] + (spec.network?.others ?? []).map(\.name),
    ]
    return names.flatMap { kind, names in names.compactMap(\.self).map { "\(kind) \($0)" } }
  }
}

extension JSON {
  /// An agent names secrets for its model, its egress and its tools.
  fileprivate var secretNames: [String?] {
    let inner = objectValue?.members.map(\.value) ?? arrayValue ?? []
    return [self["secret"]?.stringValue] + inner.flatMap(\.secretNames)
  }
}
