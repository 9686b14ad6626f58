import CommonSchema
import ContainersSchema
import Images
import JSON
import MachinesSchema
import Model
import OperationsSchema

/// What becomes one pod: the cell of a replica with its containers, or any other cell with one of its processes.
struct Workload {
  struct Container {
    /// As Kubernetes knows it.
    let name: String
    let cell: Resource
    let process: Resource
    var isInit = false

    init(_ name: String, cell: Resource, process: Resource, isInit: Bool = false) {
      (self.name, self.cell, self.process, self.isInit) = (Names.label(name), cell, process, isInit)
    }

    var policy: String { process.processSpec.restart.policy.rawValue }

    /// Of what makes a process that has ended run again: its own specification, and requests to restart it.
    var fingerprint: String {
      Names.digest([process.processSpec.without(.stopped, .onChange).json, .integer(process.record.turn)])
    }

    /// Its status says that it has ended for good, which holds also when its pod is gone.
    var hasEnded: Bool {
      guard ["Completed", "Failed"].contains(process.phase) else { return false }
      // Without a record it has ended on another node.
      guard process.commonStatus.kubernetes != nil else {
        return process.observedGeneration == process.metadata.generation
      }
      return process.record.fingerprint == fingerprint
    }
  }

  let cell: Resource
  /// In the order of their start.
  let containers: [Container]
  /// The claim of a machine, for which no resource of the kind Volume stands.
  var ownClaim: String?

  var main: [Container] { containers.filter { !$0.isInit } }
  /// Kubernetes has one for the whole pod.
  var policy: String { containers.last?.policy ?? "always" }
  var hasEnded: Bool {
    main.allSatisfy(\.hasEnded) || containers.contains { $0.isInit && $0.hasEnded && $0.process.phase == "Failed" }
  }

  /// Each process of a cell has a pod of its own, so that the logs of those that have ended stay.
  static func key(ofPod named: Resource) -> ObjectKey {
    ObjectKey(.pod, Names.object(named.metadata.name, named.metadata.uid))
  }

  var key: ObjectKey { Self.key(ofPod: cell.isPod ? cell : containers.first?.process ?? cell) }

  /// Changes with all that needs a new pod. It is made from what users declare, so that neither an upgrade nor a changed
  /// setting replaces running pods.
  var fingerprint: String {
    var parts: [JSON] = [
      cell.cellSpec.only(.limits, .hostname, .sysctls, .emptyDirs, .shmSize, .isolation).json, cell.networkNames.json,
      cell.cellSpec.network?[.hosts] ?? [:],
    ]
    for container in containers {
      let fixed = container.cell.cellSpec.only(.root, .mounts, .container, .hasInit, .noNewPrivileges)
      parts += [fixed.json, .string(container.fingerprint)]
    }
    return Names.digest(.array(parts))
  }
}

extension Resource {
  var isPod: Bool { kind == V1.Cell.kind && cellSpec.pod == true }
  /// The member of a status in which we keep what must outlast the daemon.
  var record: V1.KubernetesPlace { commonStatus.kubernetes ?? .empty }

  /// The deployment or pod that this cell is a replica of, or else the cell itself.
  var group: String { cellSpec.replica == true ? ResourceName.parent(metadata.name) ?? metadata.name : metadata.name }

  var memberships: [V1.Cell.Spec.Network.Other] {
    guard let network = cellSpec.network else { return [] }
    return (network.name == nil ? [] : [.init(network.json)]) + network.others
  }
  var networkNames: [String] { memberships.map(\.name) }

  /// Of a process, by name. One that refers to a secret or config has the fields of a mount that does.
  var variables: [(name: String, text: String?, use: V1.Cell.Spec.Mount)] {
    processSpec.environment.sorted { $0.name < $1.name }.map { ($0, $1.text, .init($1.json)) }
  }

  func sibling(_ kind: String, _ name: String) -> ResourceKey {
    ResourceKey(owner: metadata.owner, kind: kind, name: name)
  }

  /// The secret, config or volume that a mount or a variable names.
  func source(of use: V1.Cell.Spec.Mount) -> ResourceKey? {
    use.secret.map { sibling(V1.Secret.kind, $0) } ?? use.config.map { sibling(V1.Config.kind, $0) }
      ?? use.volume.map { sibling(V1.Volume.kind, $0) }
  }

  var registry: ResourceKey? {
    // An image without a valid name is refused elsewhere.
    (cellSpec.root.image ?? machineSpec.image).flatMap { try? ImageReference($0) }.map {
      sibling(Supply.registry, $0.registry)
    }
  }
}
