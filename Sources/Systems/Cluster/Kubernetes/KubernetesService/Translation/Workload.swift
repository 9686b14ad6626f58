import CommonSchema
import ContainersSchema
import Images
import JSON
import Model
import OperationsSchema

/// The resources that become one Kubernetes pod: the cell of a replica with its containers, or any other cell with one
/// of its processes.
struct Workload {
  struct Container {
    /// The container's name in Kubernetes.
    let name: String
    let cell: Part<V1.Cell>
    let process: Part<V1.Process>
    var isInit = false

    init(_ name: String, cell: Part<V1.Cell>, process: Part<V1.Process>, isInit: Bool = false) {
      self.name = Names.label(name)
      self.cell = cell
      self.process = process
      self.isInit = isInit
    }

    var policy: String { process.spec.restart.policy.rawValue }
    var fingerprint: String { process.fingerprint }
    var hasEnded: Bool { process.hasEnded }
  }

  let cell: Part<V1.Cell>
  /// The containers, in the order in which they start.
  let containers: [Container]
  /// The name of a machine's persistent volume claim, which has no resource of the kind Volume.
  var ownClaim: String?

  /// The containers other than the init containers.
  var main: [Container] { containers.filter { !$0.isInit } }
  /// The restart policy of the last container, since Kubernetes has one policy for the whole pod.
  var policy: String { containers.last?.policy ?? "always" }
  var hasEnded: Bool {
    main.allSatisfy(\.hasEnded) || containers.contains { $0.isInit && $0.hasEnded && $0.process.phase == "Failed" }
  }

  /// Returns the key of the pod that is named after a resource. Each process of a cell has a pod of its own, so that
  /// the logs of those that have ended stay.
  static func key(ofPod named: some ResourceView) -> ObjectKey {
    ObjectKey(.pod, Names.object(named.untyped.metadata.name, named.untyped.metadata.uid))
  }

  var key: ObjectKey {
    guard !cell.isPod, let process = containers.first?.process else { return Self.key(ofPod: cell) }
    return Self.key(ofPod: process)
  }

  /// A digest of everything whose change needs a new pod. It is made from what users declare, so that neither an
  /// upgrade nor a changed setting replaces running pods.
  var fingerprint: String {
    var parts: [JSON] = [
      cell.spec.only(.limits, .hostname, .sysctls, .emptyDirs, .shmSize, .isolation).json, cell.networkNames.json,
      cell.spec.network?[.hosts] ?? [:],
    ]
    for container in containers {
      let fixed = container.cell.spec.only(.root, .mounts, .container, .hasInit, .noNewPrivileges)
      parts += [fixed.json, .string(container.fingerprint)]
    }
    return Names.digest(.array(parts))
  }
}

extension Part<V1.Cell> {
  var isPod: Bool { spec.pod == true }

  /// The deployment or pod that this cell is a replica of, or else the cell itself.
  var group: String { spec.replica == true ? ResourceName.parent(metadata.name) ?? metadata.name : metadata.name }

  /// The cell's attachments to networks, with that of its main network first.
  var memberships: [V1.Cell.Spec.Network.Other] {
    guard let network = spec.network else { return [] }
    return (network.name == nil ? [] : [.init(network.json)]) + network.others
  }
  var networkNames: [String] { memberships.map(\.name) }
}

extension Part<V1.Process> {
  /// A digest of what makes a process that has ended run again: its own specification, and requests to restart it.
  var fingerprint: String { Names.digest([spec.without(.stopped, .onChange).json, .integer(record.turn)]) }

  /// Whether the status says that the process has ended permanently, which also holds when its pod is gone.
  var hasEnded: Bool {
    guard ["Completed", "Failed"].contains(phase) else { return false }
    // Without a record it has ended on another node.
    guard untyped.commonStatus.kubernetes != nil else { return untyped.observedGeneration == metadata.generation }
    return record.fingerprint == fingerprint
  }

  /// The environment, sorted by name. A variable that refers to a secret or config has the fields of a mount that does.
  var variables: [(name: String, text: String?, use: V1.Cell.Spec.Mount)] {
    spec.environment.sorted { $0.name < $1.name }.map { ($0, $1.text, .init($1.json)) }
  }
}

extension ResourceView {
  /// The member of a status in which we keep what must outlast the daemon.
  var record: V1.KubernetesPlace { untyped.commonStatus.kubernetes ?? .empty }

  /// Returns the key of another resource of the same owner.
  func sibling(_ kind: String, _ name: String) -> ResourceKey {
    ResourceKey(owner: untyped.metadata.owner, kind: kind, name: name)
  }

  /// Returns the key of the secret, config or volume that a mount or a variable names.
  func source(of use: V1.Cell.Spec.Mount) -> ResourceKey? {
    use.secret.map { sibling(V1.Secret.kind, $0) } ?? use.config.map { sibling(V1.Config.kind, $0) }
      ?? use.volume.map { sibling(V1.Volume.kind, $0) }
  }

  /// Returns the key of the owner's login for the registry of an image.
  func registry(ofImage image: String?) -> ResourceKey? {
    // An image without a valid name is refused elsewhere.
    image.flatMap { try? ImageReference($0) }.map { sibling(Supply.registry, $0.registry) }
  }
}
