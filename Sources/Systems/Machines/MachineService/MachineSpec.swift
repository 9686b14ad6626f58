import Control
import GuestProtocol
import Images
import JSON
import Linux
import Model
import Node
import NodeAPI

/// The specification of a machine, validated and with every default filled in (schemas/machine.json).
struct MachineSpec: WorkloadSpec {
  enum Origin: Equatable {
    case guest
    case image(String, PullPolicy)
    case snapshot(String)
    case kernel
  }

  /// Names of the labels that say what is in effect.
  enum Label {
    static let devices = "devices"
    static let network = "network"
    /// `spec.mounts` as text, for clones.
    static let mounts = "mounts"
    /// On the process: `spec.process` as text.
    static let process = "spec"
  }

  static let defaultMemory: Int64 = 512 << 20
  static let processID = "main"

  var origin: Origin
  var driver: String?
  var diskBytes: Int64
  var boot: Wire.Boot
  var mounts: [Mount]
  var ports: [PublishedPort]
  var network: CellNetworkSpec?
  var state: Wire.Record.State
  var process: ProcessConfiguration?
  var removesItself: Bool
  /// Fingerprints of what needs a boot, and of what does not.
  var labels: [String: String]

  init(_ json: JSON) throws(APIError) {
    let schema = MachineKind.definition.schema
    try schema.validate(json, path: "spec")
    let spec = schema.fillingDefaults(json)
    let kernel = spec["kernel"]
    origin =
      spec["image"]?.stringValue.map { .image($0, PullPolicy(rawValue: spec["pull"].text) ?? .missing) }
      ?? spec["from"]?.stringValue.map(Origin.snapshot) ?? (kernel == nil ? .guest : .kernel)
    driver = spec["driver"]?.stringValue
    diskBytes = kernel == nil ? ((spec.quantity("disk", .bytes) ?? 16 << 30) >> 20) << 20 : 0
    boot = Wire.Boot(
      memoryBytes: ((spec.quantity("memory", .bytes) ?? Self.defaultMemory) >> 20) << 20,
      cpuCount: UInt32(spec["cpus"]?.integerValue ?? 1),
      kernel: (kernel?["path"]).text, initrd: (kernel?["initrd"]).text, arguments: (kernel?["args"]).words,
      volumes: spec["disks"].items.map {
        .init(
          source: $0["source"].text, target: $0["target"].text, format: $0["format"].text,
          isReadOnly: $0["mode"] != "readWrite")
      })
    boot.stopGraceMilliseconds = spec["stop"]?.quantity("gracePeriod", .duration)
    mounts = spec["mounts"].items.map { mount in
      mount.quantity("tmpfs", .bytes).map { .memory(target: mount["target"].text, bytes: UInt64($0)) }
        ?? .bind(
          source: mount["source"].text, target: mount["target"].text, readOnly: mount["mode"] != "readWrite",
          keepsOwners: mount.flag("keepOwners"))
    }
    ports = spec["ports"].items.map(PublishedPort.init(spec:))
    network = try spec["network"].map { json throws(APIError) in try CellNetworkSpec(json, path: "spec.network") }
    state = ["paused": .paused, "hibernated": .hibernated, "stopped": .stopped][spec["state"].text] ?? .running
    process = spec["process"].map(Self.process)
    removesItself = spec.flag("autoRemove") ?? false
    labels = [
      Label.devices: Fingerprint(spec.members("kernel", "disks", "mounts")).text,
      Label.network: Fingerprint(spec.members("ports", "network")).text,
    ]
    labels[Label.mounts] = spec["mounts"]?.text()
  }

  private static func process(_ json: JSON) -> ProcessConfiguration {
    var process = ProcessConfiguration(id: processID, arguments: json["command"].words + json["args"].words)
    process.labels = [Label.process: json.text(.canonical)]
    process.inherited = [.user, .stopSignal, .capabilities]
    if json["command"] == nil { process.inherited.insert(.entryPoint) }
    if let directory = json["directory"]?.stringValue {
      process.directory = directory
    } else {
      process.inherited.insert(.directory)
    }
    for member in json["environment"]?.objectValue?.members ?? [] {
      process.environment[member.name] = member.value.stringValue
    }
    process.userName = json["user"].map { $0.stringValue ?? $0.text() }
    process.terminal = json["tty"] == true ? .init() : nil
    process.stopGracePeriod = .seconds(10)
    return process.unconfined
  }
}

extension ProcessConfiguration {
  /// In a machine root is root, and daemons that a command starts stay.
  var unconfined: ProcessConfiguration {
    var process = self
    (process.seccomp, process.noNewPrivileges, process.keepsDescendants) = (.unconfined, false, true)
    return process
  }
}
