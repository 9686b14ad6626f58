import ContainersSchema
import JSON
import MachinesSchema
import Model
import NodeAPI

/// A machine as the cell, process and volume that become its pod and its claim. They have its key, so that what is
/// refused names it.
struct MachineParts {
  /// The path at which the machine's disk is mounted. A container's root does not last, and a pod that is not
  /// privileged cannot make a volume its root.
  static let diskPath = "/data"
  static let container = "machine"

  let machine: Typed<V1.Machine>

  private var spec: V1.Machine.Spec { machine.spec }
  var hasProcess: Bool { spec.process != nil }
  var memoryBytes: Int64 { spec.memory ?? 512 << 20 }
  var cpus: Int64 { spec.cpus ?? 1 }

  /// The volume for the machine's disk. It is `nil` for a machine with `autoRemove` that does not ask for a disk.
  var volume: Part<V1.Volume>? {
    spec.autoRemove == true && spec.disk == nil ? nil : Part(of: machine, spec: V1.Volume.Spec(size: spec[.disk]))
  }

  /// The key of the machine's pod. It is named after the machine, as any other workload's is after its first process.
  var podKey: ObjectKey { Workload.key(ofPod: machine) }

  /// Returns the machine as a workload with two containers: one that installs `aether-agent`, and the machine's own.
  func workload(_ settings: KubernetesSettings) throws(Refusal) -> Workload {
    try refuseUnsupportedFields()
    guard let toolbox = settings.image else {
      throw Refusal(
        machine.key, "the pod", "needs aether-agent from Aether's image", "set kubernetes.image of the daemon")
    }
    let shared = V1.Cell.Spec.Mount(target: Toolbox.folder, emptyDir: "aether")
    var own = V1.Cell.Spec(spec.only(.ports, .network, .mounts).json)
    own.isolation = .machine
    own.root.image = spec.image ?? toolbox
    own.root[.pull] = spec[.pull]
    own.limits = .init(cpu: cpus.json, memory: memoryBytes.json)
    own.mounts += volume == nil ? [] : [.init(target: Self.diskPath, volume: "disk")]
    own.mounts.append(.init(target: Toolbox.folder, mode: .readOnly, emptyDir: "aether"))
    own.hostname = Names.label(machine.metadata.name)
    let cell = Part<V1.Cell>(of: machine, spec: own)
    try cell.checkCell()
    var process = spec.process.map { V1.Process.Spec($0.json) } ?? .init(command: [Sandbox.runtime, "idle"])
    process.restart.policy = hasProcess ? .never : .always
    process.stopped = spec.state == .stopped
    process.stop[.gracePeriod] = spec.stop?[.gracePeriod] ?? "30s"
    let install: JSON = ["command": Toolbox.install, "restart": ["policy": hasProcess ? "never" : "onFailure"]]
    let installer = Workload.Container(
      "aether",
      cell: Part(of: machine, keyKind: "Toolbox", spec: V1.Cell.Spec(root: .init(image: toolbox), mounts: [shared])),
      process: Part(of: machine, keyKind: "Toolbox", spec: V1.Process.Spec(install)),
      isInit: true)
    let main = Workload.Container(
      Self.container, cell: cell, process: Part(of: machine, spec: process, status: machine.record.process ?? [:]))
    return Workload(cell: cell, containers: [installer, main], ownClaim: volume.map { ObjectKey(claimOf: $0).name })
  }

  private func refuseUnsupportedFields() throws(Refusal) {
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
    let variables = (spec.process?.environment ?? [:]).filter { $0.value.text == nil }
    let references =
      fields["mounts"].items.flatMap { [$0["volume"], $0["secret"], $0["config"]] }
      + variables.map { fields["process"]["environment"][$0.name] }
    if let field = references.first(where: { $0.json != nil }) {
      throw field.refusal("is not possible for a machine on Kubernetes", "use a pod, or choose another node")
    }
    try fields.allow(
      "image", "pull", "memory", "cpus", "disk", "state", "process", "stop", "autoRemove", "mounts", "ports", "network")
  }
}
