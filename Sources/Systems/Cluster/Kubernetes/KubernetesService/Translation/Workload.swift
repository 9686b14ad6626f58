import Images
import JSON
import Model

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

    var policy: String { process.spec["restart"]?["policy"]?.stringValue ?? "always" }

    /// Of what makes a process that has ended run again: its own specification, and requests to restart it.
    var fingerprint: String {
      Names.digest([process.spec.with(["stopped": nil, "onChange": nil]), .integer(process.record["turn"].whole)])
    }

    /// Its status says that it has ended for good, which holds also when its pod is gone.
    var hasEnded: Bool {
      guard ["Completed", "Failed"].contains(process.phase) else { return false }
      // Without a record it has ended on another node.
      guard process.status["kubernetes"] != nil else {
        return process.observedGeneration == process.metadata.generation
      }
      return process.record["fingerprint"].text == fingerprint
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
    let network = cell.spec["network"]
    var parts: [JSON] = [
      cell.spec.members("limits", "hostname", "sysctls", "emptyDirs", "shmSize", "isolation"),
      .array(cell.networkNames.map(JSON.string)), network?["hosts"] ?? [:],
    ]
    for container in containers {
      parts += [container.cell.spec.members("root", "mounts"), .string(container.fingerprint)]
    }
    return Names.digest(.array(parts))
  }
}

extension Resource {
  var isPod: Bool { kind == "Cell" && spec["pod"] == true }
  /// The member of a status in which we keep what must outlast the daemon.
  var record: JSON { status["kubernetes"] ?? [:] }

  /// The deployment or pod that this cell is a replica of, or else the cell itself.
  var group: String { spec["replica"] == true ? ResourceName.parent(metadata.name) ?? metadata.name : metadata.name }

  var maker: ResourceKey? { spec["replica"] == true ? sibling(isPod ? "Pod" : "Deployment", group) : nil }

  /// Items with `name` and `aliases`.
  var memberships: [JSON] {
    ([spec["network"] ?? [:]] + (spec["network"]?["others"]).items).filter { $0["name"] != nil }
  }
  var networkNames: [String] { memberships.map { $0["name"].text } }

  func sibling(_ kind: String, _ name: String) -> ResourceKey {
    ResourceKey(owner: metadata.owner, kind: kind, name: name)
  }

  /// The secret, config or volume that a mount or a variable names.
  func source(of json: JSON) -> ResourceKey? {
    for (field, kind) in [("secret", "Secret"), ("config", "Config"), ("volume", "Volume")] {
      if let name = json[field]?.stringValue { return sibling(kind, name) }
    }
    return nil
  }

  var registry: ResourceKey? {
    // An image without a valid name is refused elsewhere.
    ((spec["root"]?["image"] ?? spec["image"])?.stringValue).flatMap { try? ImageReference($0) }.map {
      sibling(Supply.registry, $0.registry)
    }
  }

  /// All that a cell or process refers to.
  var references: Set<ResourceKey> {
    let named = (spec["mounts"].items + spec["environment"].fields.map(\.value)).compactMap(source)
    return Set(named + networkNames.map { sibling("Network", $0) } + [registry, maker].compactMap { $0 })
  }
}
