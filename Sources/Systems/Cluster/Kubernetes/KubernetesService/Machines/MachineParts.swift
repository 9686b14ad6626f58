import JSON
import Model
import NodeAPI

/// A machine as the cell, process and volume that become its pod and its claim. They have its key, so that what is
/// refused names it.
struct MachineParts {
  /// A container's root does not last, and a pod that is not privileged cannot make a volume its root.
  static let diskPath = "/data"
  static let container = "machine"

  let machine: Resource

  var hasProcess: Bool { machine.spec["process"] != nil }
  var memoryBytes: Int64 { machine.spec.quantity("memory", .bytes) ?? 512 << 20 }
  var cpus: Int64 { machine.spec["cpus"]?.integerValue ?? 1 }

  private func part(_ kind: String? = nil, _ spec: JSON, status: JSON = [:]) -> Resource {
    var part = machine
    (part.kind, part.spec, part.status) = (kind ?? machine.kind, spec, status)
    return part
  }

  /// `nil` for one that goes with its process, unless it asks for a disk.
  var volume: Resource? {
    machine.spec["autoRemove"] == true && machine.spec["disk"] == nil
      ? nil : part(nil, JSON.object([:]).with(["size": machine.spec["disk"]]))
  }

  /// The pod's name follows from this one, as from the first process of any workload.
  var podKey: ObjectKey { Workload.key(ofPod: machine) }

  func workload(_ settings: KubernetesSettings) throws(Refusal) -> Workload {
    try check()
    guard let toolbox = settings.image else {
      throw Refusal(
        machine.key, "the pod", "needs aether-agent from Aether's image", "set kubernetes.image of the daemon")
    }
    let spec = machine.spec
    let shared: JSON = ["emptyDir": "aether", "target": .string(Toolbox.folder)]
    let disk: [JSON] = volume == nil ? [] : [["volume": "disk", "target": .string(Self.diskPath)]]
    let root = JSON.object(["image": spec["image"] ?? .string(toolbox)]).with(["pull": spec["pull"]])
    let cell = part(
      nil,
      spec.members("ports", "network").with([
        "isolation": "machine", "root": root, "limits": ["memory": .integer(memoryBytes), "cpu": .integer(cpus)],
        "mounts": .array(spec["mounts"].items + disk + [shared.with(["mode": "readOnly"])]),
        "hostname": .string(Names.label(machine.metadata.name)),
      ]))
    try cell.checkCell()
    let restart: JSON = ["policy": hasProcess ? "never" : "always"]
    let process = (spec["process"] ?? ["command": [.string(Sandbox.runtime), "idle"]]).with([
      "restart": restart, "stopped": .bool(spec["state"] == "stopped"),
      "stop": ["gracePeriod": spec["stop"]?["gracePeriod"] ?? "30s"],
    ])
    let installer = Workload.Container(
      "aether", cell: part("Toolbox", ["root": ["image": .string(toolbox)], "mounts": [shared]]),
      process: part(
        "Toolbox", ["command": Toolbox.install, "restart": ["policy": hasProcess ? "never" : "onFailure"]]),
      isInit: true)
    let main = Workload.Container(
      Self.container, cell: cell, process: part(nil, process, status: machine.record["process"] ?? [:]))
    return Workload(cell: cell, containers: [installer, main], ownClaim: volume.map { ObjectKey(claimOf: $0).name })
  }

  private func check() throws(Refusal) {
    let fields = machine.fields
    if let state = fields["state"].json?.stringValue, state != "running", state != "stopped" {
      throw fields["state"].refusal("is \(state), but Kubernetes cannot halt or save a pod", "use running or stopped")
    }
    if fields["from"].json != nil {
      throw fields["from"].refusal("names a snapshot, which Kubernetes cannot restore", "use an image, or another node")
    }
    for name in ["kernel", "driver"] where fields[name].json != nil {
      throw fields[name].refusal("is for the RuntimeClass to decide on Kubernetes", "remove it, or choose another node")
    }
    try fields.allow(
      "image", "pull", "memory", "cpus", "disk", "state", "process", "stop", "autoRemove", "mounts", "ports", "network")
  }
}
