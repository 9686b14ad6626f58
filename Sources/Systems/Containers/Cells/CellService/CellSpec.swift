import ContainersSchema
import Control
import Images
import JSON
import Model
import Node
import NodeAPI

/// The specification of a cell, validated and with every default filled in (schemas/cell.json).
public struct CellSpec: WorkloadSpec, Equatable {

  public enum Root: Sendable, Equatable {
    /// A directory of the node.
    case path(String)
    case image(String, pull: PullPolicy)
  }

  public struct Mount: Sendable, Equatable {
    public enum Source: Sendable, Equatable {
      case bind(path: String, isWritable: Bool)
      case tmpfs(sizeBytes: Int64)
      case emptyDir(String, isWritable: Bool)
      /// Files with the values of a secret or config.
      case values(ValueMount)
      case volume(VolumeMount)
    }
    public var source: Source
    public var target: String
    /// Whether files keep their owners in the cell. If it is `nil`, they do only if the cell can write there.
    public var keepsOwners: Bool?
    public var propagation = Exposure.Bind.Propagation.none
    /// The mode, owner and options of a tmpfs.
    public var access = MemoryAccess()
  }

  /// Whether the cell runs in a virtual machine of its own.
  public var isInMachine: Bool
  public var limits: V1.Cell.Spec.Limits
  public var namespaces: V1.Cell.Spec.Namespaces
  public var root: Root
  public var rootMode: V1.Cell.Spec.Root.Mode
  public var mounts: [Mount]
  /// The host name, or `nil` for the last component of the cell's name.
  public var hostname: String?
  public var domainname: String?
  var kernel: KernelAccess
  /// The settings of a container, or `nil` for a cell whose supervisor is process 1.
  var container: ContainerSettings?
  /// Whether the cell's entry point is a daemon of its own.
  public var hasDaemon: Bool
  /// Whether the cell gets a SPIFFE identity. A container has that of its pod instead.
  var hasIdentity: Bool
  /// Whether the cell is deleted when its processes have ended.
  public var removesItself: Bool
  public var services: [ServiceSpec]
  public var publishedPorts: [PublishedPort]
  /// Whether the cell shares its ports with the other cells that have the same parent name.
  public var isReplica: Bool
  /// Whether the cells inside this one share its network, IPC, host name and users.
  public var isPod: Bool
  /// The order of the cells inside this one, or `nil` if they start and end independently.
  var order: ContainerOrder?
  var emptyDirs: [EmptyDir]
  var sharedMemoryBytes: Int64?
  /// The cell's network, or `nil` if it has only loopback.
  public var network: CellNetworkSpec?
  public var isPaused: Bool
  /// Whether the cell is stopped, so that only its files are on the node.
  var isStopped: Bool
  /// Identifies the fields that only a new cell can apply, such as `namespaces`, `root` and `mounts`.
  public var fingerprint: Fingerprint
  /// What `fingerprint` was when `namespaces.user` was false by default. A cell created then keeps running; only a new
  /// one gets the stricter isolation. `nil`: the specification sets the field explicitly.
  public var earlierFingerprint: Fingerprint?
  /// Identifies the fields that a running cell can apply, except `paused`.
  public var liveFingerprint: Fingerprint
  /// Identifies the values of ``references`` that the cell should have. The core sets it; it is empty if there are
  /// none.
  var filesVersion = ""
  /// Set by the core if the node should have files that the cell has written over its image.
  var hadFiles: EarlierFiles?
  /// The digest that the image's tag has in the cell's revision. The core sets it.
  var pinnedImage: String?
  /// The limit on the node's paths that the cell may use. The core sets it from the metadata.
  var pathLimit: PathLimit?

  enum EarlierFiles { case own, ofReplica }

  /// - Parameter json: `spec` of a resource, with or without defaults.
  /// - Throws: an error for the first field that does not match the schema.
  public init(_ json: JSON) throws(APIError) {
    let declared = try V1.Cell.schema.validated(json, as: V1.Cell.Spec.self)
    var spec = V1.Cell.schema.completed(declared)
    rootMode = spec.root.mode ?? (spec.root.image == nil ? .readOnly : .overlay)
    spec.root.mode = rootMode
    if let image = spec.root.image {
      root = .image(image, pull: spec.root.pull.flatMap { PullPolicy(rawValue: $0.rawValue) } ?? .missing)
    } else {
      root = .path(spec.root.path ?? "/")
      spec.root.path = spec.root.path ?? "/"
    }
    limits = spec.limits
    namespaces = spec.namespaces
    container = ContainerSettings(spec)
    if spec.privileged == true { namespaces.user = false }
    mounts = spec.mounts.map(Mount.init(spec:))
    hostname = spec.hostname
    domainname = spec.domainname
    kernel = KernelAccess(spec)
    hasDaemon = spec.daemon == true
    hasIdentity = spec.identity == true
    removesItself = spec.autoRemove == true
    services = try ServiceSpec.list(spec.services, path: "spec.services")
    publishedPorts = try PublishedPort.all(in: spec.ports)
    isReplica = spec.replica == true
    isPod = spec.pod == true
    order = ContainerOrder(spec)
    emptyDirs = spec.emptyDirs.map(EmptyDir.init(spec:))
    sharedMemoryBytes = spec.shmSize
    network = try spec.network.map { network throws(APIError) in try CellNetworkSpec(network, path: "spec.network") }
    isPaused = spec.paused
    isStopped = spec.stopped == true
    isInMachine = spec.isolation == .machine
    var fixed = spec.only(
      .namespaces, .root, .mounts, .hostname, .domainname, .daemon, .replica, .pod, .emptyDirs, .shmSize, .sysctls,
      .devices, .container, .hasInit, .noNewPrivileges, .privileged, .strictReadOnly)
    if isInMachine {
      // The limits decide the size of the machine.
      fixed.object = ["machine": fixed.json, "size": limits.only(.memory, .cpu, .cpuQuota, .cpuPeriod).json]
    }
    if hasIdentity { fixed.identity = true }
    fingerprint = Fingerprint(fixed.json)
    if !declared.namespaces.has(.user) {
      fixed.namespaces.user = false
      earlierFingerprint = Fingerprint(fixed.json)
    }
    liveFingerprint = Fingerprint(spec.only(.limits, .ports, .network).json)
  }

  /// The secrets and configs that are mounted.
  var files: [ValueMount] { mounts.compactMap { if case .values(let mount) = $0.source { mount } else { nil } } }
  var references: [ValueReference] { files.map(\.reference) }
}

extension CellSpec.Mount {
  fileprivate init(spec: V1.Cell.Spec.Mount) {
    if let size = spec.tmpfs {
      self.init(source: .tmpfs(sizeBytes: size), target: spec.target)
      access.permissions = UInt32(spec.permissions ?? "", radix: 8) ?? access.permissions
      access.user = UInt32(clamping: spec.user ?? 0)
      access.group = UInt32(clamping: spec.group ?? 0)
      access.allowsPrograms = spec.noexec != true
    } else if let values = ValueMount(spec) {
      self.init(source: .values(values), target: spec.target)
    } else if let volume = VolumeMount(spec) {
      self.init(source: .volume(volume), target: spec.target)
    } else if let name = spec.emptyDir {
      self.init(source: .emptyDir(name, isWritable: spec.mode != .readOnly), target: spec.target)
    } else {
      self.init(
        source: .bind(path: spec.source ?? "", isWritable: spec.mode == .readWrite), target: spec.target,
        keepsOwners: spec.keepOwners, propagation: MountPropagation.of(spec))
    }
  }
}

extension V1.Cell.Spec.Namespaces {
  /// The names of the namespaces that the cell shares with the node.
  var shared: [String] { object.members.filter { $0.value == false }.map(\.name) }
}
