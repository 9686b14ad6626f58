import ContainersSchema
import Control
import GuestProtocol
import Images
import JSON
import Linux
import MachinesSchema
import Model
import Node
import NodeAPI

/// The specification of a machine, validated and with every default filled in (schemas/machine.json).
struct MachineSpec: WorkloadSpec {
  /// What the machine boots: the daemon's guest image, a container image, a snapshot or a kernel of its own.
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
    /// The fingerprint of the resource's labels, by which the policy of its network selects it.
    static let member = "member"
    /// The version of the secrets and configs that are mounted.
    static let files = "files"
    /// A label of the process, with the version of its variables' values.
    static let variables = "variables"
    /// `spec.mounts` as text, for clones.
    static let mounts = "mounts"
    /// A label of the process, with `spec.process` as text.
    static let process = "spec"
  }

  static let defaultMemory: Int64 = 512 << 20
  static let processID = "main"

  var origin: Origin
  var driver: String?
  var diskBytes: Int64
  /// The size of the disk, or 0 for a clone, which has the disk of its snapshot.
  var ownDiskBytes: Int64 { if case .snapshot = origin { 0 } else { diskBytes } }
  var boot: Wire.Boot
  /// The bind and tmpfs mounts. The other mounts are in ``dependencies``.
  var mounts: [Mount]
  var dependencies: Dependencies
  var ports: [PublishedPort]
  var network: CellNetworkSpec?
  var state: Wire.Record.State
  var process: ProcessConfiguration?
  var removesItself: Bool
  var identity: Wire.IdentitySetup
  /// The fingerprints of the parts that need a boot and of those that do not, by the names in ``Label``.
  var labels: [String: String]
  var pathLimit: PathLimit?

  init(_ json: JSON) throws(APIError) {
    let spec = V1.Machine.schema.completed(try V1.Machine.schema.validated(json, as: V1.Machine.Spec.self))
    let kernel = spec.kernel
    origin =
      spec.image.map { .image($0, PullPolicy(rawValue: spec.pull?.rawValue ?? "") ?? .missing) }
      ?? spec.from.map(Origin.snapshot) ?? (kernel == nil ? .guest : .kernel)
    driver = spec.driver?.rawValue
    diskBytes = kernel == nil ? ((spec.disk ?? 16 << 30) >> 20) << 20 : 0
    boot = Wire.Boot(
      memoryBytes: ((spec.memory ?? Self.defaultMemory) >> 20) << 20, cpuCount: UInt32(spec.cpus ?? 1),
      kernel: kernel?.path ?? "", initrd: kernel?.initrd ?? "", arguments: kernel?.args ?? [],
      volumes: spec.disks.map {
        .init(
          source: $0.source, target: $0.target ?? "", format: $0.format?.rawValue ?? "",
          isReadOnly: $0.mode != .readWrite)
      })
    boot.stopGraceMilliseconds = spec.stop?.gracePeriod?.inMilliseconds
    dependencies = spec.dependencies
    mounts = spec.mounts.filter { $0.has(.source) || $0.has(.tmpfs) }.map { mount in
      mount.tmpfs.map { .memory(target: mount.target, bytes: UInt64($0)) }
        ?? .bind(
          source: mount.source ?? "", target: mount.target, readOnly: mount.mode != .readWrite,
          keepsOwners: mount.keepOwners)
    }
    // Its ports and its network are those of a cell, with fewer fields.
    let cell = V1.Cell.Spec(spec.json)
    ports = try PublishedPort.all(in: cell.ports)
    network = try cell.network.map { network throws(APIError) in try CellNetworkSpec(network, path: "spec.network") }
    state = [.paused: .paused, .hibernated: .hibernated, .stopped: .stopped][spec.state] ?? .running
    process = spec.process.map(Self.process)
    removesItself = spec.autoRemove == true
    identity = Wire.IdentitySetup(spec)
    labels = [
      Label.devices: Fingerprint(spec.only(.kernel, .disks, .mounts).json).text,
      Label.network: Fingerprint(spec.only(.ports, .network).json).text,
    ]
    labels[Label.mounts] = spec[.mounts]?.text()
  }

  /// Returns the specification with what depends on other state: the resource's path limit and labels, and the versions
  /// of its secrets and configs.
  func resolved(in view: WorkloadView) -> MachineSpec {
    var spec = self
    spec.pathLimit = view.resource.metadata.pathLimit
    let labels = network?.needsLink == true ? view.resource.metadata.labels : [:]
    spec.network?.labels = labels
    spec.labels[Label.member] = CellNetworkSpec.fingerprint(ofLabels: labels)
    spec.labels[Label.files] = dependencies.fileValues.version(in: view).text
    spec.process?.labels[Label.variables] = dependencies.variableValues.version(in: view).text?.nonEmpty
    return spec
  }

  /// Converts `spec.process` into the configuration of the machine's main process.
  private static func process(_ spec: V1.Machine.Spec.Process) -> ProcessConfiguration {
    var process = ProcessConfiguration(id: processID, arguments: spec.command + spec.args)
    process.labels = [Label.process: spec.json.text(.canonical)]
    process.inherited = [.user, .stopSignal, .capabilities]
    if !spec.has(.command) { process.inherited.insert(.entryPoint) }
    if let directory = spec.directory {
      process.directory = directory
    } else {
      process.inherited.insert(.directory)
    }
    for (name, value) in spec.environment { process.environment[name] = value.text }
    process.userName = spec.user.map { $0.text ?? $0.json.text() }
    process.terminal = spec.tty == true ? .init() : nil
    process.stopGracePeriod = .seconds(10)
    return process.unconfined
  }
}

extension V1.Machine.Spec {
  var dependencies: Dependencies { Dependencies(mounts: self[.mounts], environment: process?[.environment]) }
}

extension ProcessConfiguration {
  /// This configuration without seccomp and `noNewPrivileges`, and with descendants that outlive the process. In a
  /// machine, root has all privileges, and daemons that a command starts keep running.
  var unconfined: ProcessConfiguration {
    var process = self
    (process.seccomp, process.noNewPrivileges, process.keepsDescendants) = (.unconfined, false, true)
    return process
  }
}
