import NodeAPI
import Control
import Images
import JSON
import Model
import Node

/// The specification of a cell, validated and with every default filled in (schemas/cell.json).
public struct CellSpec: WorkloadSpec, Equatable {

  public struct Namespaces: Sendable, Equatable {
    public var mount: Bool
    public var pid: Bool
    public var network: Bool
    public var ipc: Bool
    public var uts: Bool
    public var cgroup: Bool
    public var user: Bool
  }

  public enum Root: Sendable, Equatable {
    /// A directory of the node.
    case path(String)
    case image(String, pull: PullPolicy)
  }

  public enum RootMode: String, Sendable { case readOnly, overlay, readWrite }

  public struct Mount: Sendable, Equatable {
    public enum Source: Sendable, Equatable {
      case bind(path: String, isWritable: Bool)
      case tmpfs(sizeBytes: Int64)
      case emptyDir(String, isWritable: Bool)
      /// Files with the values of a secret or config.
      case values(ValueReference)
      case volume(VolumeMount)
    }
    public var source: Source
    public var target: String
    /// `nil`: only if the cell can write there.
    public var keepsOwners: Bool?
    /// Of one value that is mounted as a file.
    var access: SecretFiles.Access?
  }

  /// It runs in a virtual machine of its own.
  public var isInMachine: Bool
  public var limits: CellLimits
  public var namespaces: Namespaces
  public var root: Root
  public var rootMode: RootMode
  public var mounts: [Mount]
  /// `nil`: the last component of the name.
  public var hostname: String?
  public var domainname: String?
  var kernel: KernelAccess
  /// Its entry point is a daemon of its own.
  public var hasDaemon: Bool
  /// It is deleted when its processes have ended.
  public var removesItself: Bool
  public var services: [ServiceSpec]
  public var publishedPorts: [PublishedPort]
  /// It shares its ports with the other cells of its parent's name.
  public var isReplica: Bool
  /// The cells inside it share its network, IPC, host name and users.
  public var isPod: Bool
  /// `nil`: the cells inside it start and end independently.
  var order: ContainerOrder?
  var emptyDirs: [EmptyDir]
  var sharedMemoryBytes: Int64?
  /// `nil`: loopback only.
  public var network: CellNetworkSpec?
  public var isPaused: Bool
  /// Only its files are on the node.
  var isStopped: Bool
  /// Identifies the fields that only a new cell can apply, such as `namespaces`, `root` and `mounts`.
  public var fingerprint: Fingerprint
  /// What `fingerprint` was when `namespaces.user` was false by default. A cell created then keeps running; only a new
  /// one gets the stricter isolation. `nil`: the specification sets the field explicitly.
  public var earlierFingerprint: Fingerprint?
  /// Identifies the fields that a running cell can apply, except `paused`.
  public var liveFingerprint: Fingerprint
  /// Identifies the values of ``references`` that it is to have; set by the core, and empty for none.
  var filesVersion = ""
  /// Set by the core if the node should have files that the cell has written over its image.
  var hadFiles: EarlierFiles?

  enum EarlierFiles { case own, ofReplica }

  /// - Parameter json: `spec` of a resource, with or without defaults.
  /// - Throws: an error for the first field that does not match the schema.
  public init(_ json: JSON) throws(APIError) {
    let schema = CellKind.definition.schema
    try schema.validate(json, path: "spec")
    let spec = CellSpec.completed(schema.fillingDefaults(json))
    limits = CellLimits(spec["limits"] ?? [:])
    let namespaces = spec["namespaces"]
    self.namespaces = Namespaces(
      mount: namespaces?.flag("mount") ?? true, pid: namespaces?.flag("pid") ?? true,
      network: namespaces?.flag("network") ?? true, ipc: namespaces?.flag("ipc") ?? true,
      uts: namespaces?.flag("uts") ?? true, cgroup: namespaces?.flag("cgroup") ?? true,
      user: namespaces?.flag("user") ?? true)
    let root = spec["root"]
    if let image = root?["image"]?.stringValue {
      self.root = .image(image, pull: root?["pull"]?.stringValue.flatMap(PullPolicy.init) ?? .missing)
    } else {
      self.root = .path(root?["path"]?.stringValue ?? "/")
    }
    rootMode = root?["mode"]?.stringValue.flatMap(RootMode.init) ?? .readOnly
    mounts = (spec["mounts"]?.arrayValue ?? []).map { mount in
      let target = mount["target"]?.stringValue ?? ""
      if let size = mount.quantity("tmpfs", .bytes) { return Mount(source: .tmpfs(sizeBytes: size), target: target) }
      if let reference = ValueReference(mount) {
        return Mount(source: .values(reference), target: target, access: SecretFiles.Access(mount: mount))
      }
      if let volume = VolumeMount(mount) { return Mount(source: .volume(volume), target: target) }
      if let name = mount["emptyDir"]?.stringValue {
        return Mount(source: .emptyDir(name, isWritable: mount["mode"] != "readOnly"), target: target)
      }
      let path = mount["source"]?.stringValue ?? ""
      return Mount(
        source: .bind(path: path, isWritable: mount["mode"] == "readWrite"), target: target,
        keepsOwners: mount.flag("keepOwners"))
    }
    hostname = spec["hostname"]?.stringValue
    domainname = spec["domainname"]?.stringValue
    kernel = KernelAccess(spec)
    hasDaemon = spec.flag("daemon") ?? false
    removesItself = spec.flag("autoRemove") ?? false
    services = try ServiceSpec.list(spec["services"], path: "spec.services")
    publishedPorts = (spec["ports"]?.arrayValue ?? []).map(PublishedPort.init(spec:))
    isReplica = spec.flag("replica") ?? false
    isPod = spec.flag("pod") ?? false
    order = ContainerOrder(spec)
    emptyDirs = spec["emptyDirs"].items.map(EmptyDir.init(spec:))
    sharedMemoryBytes = spec.quantity("shmSize", .bytes)
    network = try spec["network"].map { json throws(APIError) in try CellNetworkSpec(json, path: "spec.network") }
    isPaused = spec.flag("paused") ?? false
    isStopped = spec.flag("stopped") ?? false
    isInMachine = spec["isolation"] == "machine"
    var fixed = spec.members(
      "namespaces", "root", "mounts", "hostname", "domainname", "daemon", "replica", "pod", "emptyDirs", "shmSize",
      "sysctls", "devices")
    if isInMachine {
      // The limits decide the size of the machine.
      fixed = ["machine": fixed, "size": spec["limits"]?.members("memory", "cpu", "cpuQuota", "cpuPeriod") ?? [:]]
    }
    fingerprint = Fingerprint(fixed)
    if json["namespaces"]?["user"] == nil {
      var earlier = fixed.objectValue ?? [:]
      var namespaces = earlier["namespaces"]?.objectValue ?? [:]
      namespaces["user"] = false
      earlier["namespaces"] = .object(namespaces)
      earlierFingerprint = Fingerprint(.object(earlier))
    }
    liveFingerprint = Fingerprint(spec.members("limits", "ports", "network"))
  }

  /// The secrets and configs that are mounted.
  var references: [ValueReference] {
    mounts.compactMap { if case .values(let reference) = $0.source { reference } else { nil } }
  }

  /// Fills in defaults that depend on other fields.
  private static func completed(_ spec: JSON) -> JSON {
    guard var object = spec.objectValue, var root = object["root"]?.objectValue else { return spec }
    let isImage = root["image"] != nil
    if !isImage, root["path"] == nil { root["path"] = "/" }
    if root["mode"] == nil { root["mode"] = isImage ? "overlay" : "readOnly" }
    object["root"] = .object(root)
    return .object(object)
  }
}
