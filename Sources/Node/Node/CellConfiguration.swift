import Linux
import Model
import Net

/// The configuration of a cell: namespaces, a root file system and limits that its processes share.
public struct CellConfiguration: Sendable, Equatable {
  public enum Role: String, Sendable {
    /// It belongs to a resource of this daemon.
    case declared
    /// It runs a hypervisor; its ports and its network lead to the guest (``GuestLink``).
    case jail
    /// Other work for machines, such as the cell in a guest that the node outside has asked for.
    case machineWork
    /// Another system keeps it, as a sandbox.
    case sandbox
    /// A pod or container of a kubelet.
    case kubernetes
  }

  public var role = Role.declared
  /// Names files and control groups: 1 to 128 of `A-Z a-z 0-9 . _ -`, not beginning with a dot or `_`.
  public var id: String
  /// Display name; free text.
  public var name: String
  /// The owner. Cells of one owner share a range of user ids on the node, which no other owner uses.
  public var owner = ""
  /// Stored and returned unchanged, such as what the cell was created from.
  public var labels: [String: String] = [:]
  /// Ids of the cells that contain this one, outermost first. Their limits apply to it as well.
  public var ancestors: [String] = []
  public var limits: CgroupLimits
  public var namespaces: Namespaces
  /// The cells directly inside it are its containers: they share its network, IPC, host name and users.
  public var isPod = false
  /// Those of `namespaces` that belong to its pod; set by the node.
  public internal(set) var podNamespaces: Namespaces = []
  /// It has /dev/shm of its pod; set by the node, not stored.
  var hasPodMounts = false
  /// Of a pod: the names of its containers, which end in reverse order when the node stops.
  public var containers: [String] = []
  /// Of a pod: what its containers can mount with ``Mount/emptyDir(name:target:readOnly:)``; not stored.
  public var emptyDirs: [EmptyDir] = []
  /// The size of /dev/shm; nil: 64 MiB. A container has that of its pod. Not stored.
  public var sharedMemoryBytes: UInt64?
  public var root: RootFileSystem
  /// Mounted into the root in this order, but each before those whose targets lie in it.
  public var mounts: [Mount]
  /// Mounted before `mounts`. The daemon has chosen them, so they may lie in its own directories; not stored.
  public var provided: [Mount] = []
  /// The directory of the node that is mounted as ``WorkloadSocket/directory``, after all other mounts. Not stored.
  public var workloadSocketDirectory: String?
  /// Directories of the daemon, such as volumes, that are or contain sources of `mounts`. Since cells write there, the
  /// path of such a source must not have a symbolic link.
  public var lentDirectories: [String] = []
  /// Where the paths of `root`, `mounts` and `devices` may lead; nil: they are an administrator's own.
  public var pathLimit: PathLimit?
  /// By target: the sources of `mounts` as they were declared, where their links led elsewhere.
  var declaredSources: [String: String] = [:]
  /// For errors: the fields that declare sources of `mounts`, by path, if those are not mounts to the user; not stored.
  public var sourceFields: [String: String] = [:]
  /// Whether processes can create cells of their own. Nothing in /proc and /sys is masked then, since the kernel would
  /// refuse to mount them again; not stored.
  public var allowsNesting = false
  /// It has the kernel's own /dev and /sys, writable, as befits the only cell of a guest; not stored.
  public var ownsKernel = false
  /// Of a jail: its guest answers clients that do not come from loopback.
  public var hasGuestEntry = false
  /// Kernel settings of its own namespaces, by names such as `net.core.somaxconn`.
  public var sysctls: [String: String] = [:]
  /// Devices of the node that it may read and write.
  public var devices: [CellDevice] = []
  /// Not stored.
  public var driverFiles = DriverFiles()
  /// Only `isPrivileged` and the propagation of mounts are stored.
  public var exposure = Exposure()
  /// Without a pid namespace of its own: the id of the cell whose pids it shares instead of the node's. Not stored.
  public var pidsOf: String?
  /// The control group that it lies in instead of the daemon's, such as `kubepods/besteffort`; inner cells inherit it.
  public var groupParent: String?
  /// The NIS domain name; nil: that of the node. Not stored.
  public var domainname: String?
  /// nil: the id, truncated to 64 bytes.
  public var hostname: String?
  public var ports: [PublishedPort]
  /// The name under which it and other cells of its owner share their ports and are found in their network.
  public var replicaOf: String?
  /// nil: loopback only.
  public var network: CellNetwork?
  /// Id maps of the user namespace. Empty: the ids inside map to ids of the owner, which own nothing on the node.
  public var userMap: [IDMapping]
  public var groupMap: [IDMapping]
  /// User and group ids above 65535 that its image names, which such a map includes; not stored.
  public var neededUsers: Set<UInt32> = []
  /// The capabilities that processes of the cell may have at most.
  public var capabilities: Capabilities
  /// Whether processes may gain privileges through set-user-id programs (`noNewPrivileges` false).
  public var allowsNewPrivileges: Bool
  /// Its process with ``ProcessConfiguration/isMain`` is process 1, and gets new mounts at each start. Other processes
  /// join that one and end with it. All of them may gain privileges if `allowsNewPrivileges` is set.
  public var isContainer = false
  /// Of a container: process 1 is an init program, which starts the main process and forwards signals to it.
  public var hasInit = false
  /// For whatever a process does not set itself.
  public var defaults = ProcessDefaults()

  public init(id: String, name: String? = nil) {
    self.id = id
    self.name = name ?? id
    limits = CgroupLimits()
    namespaces = .isolated
    root = RootFileSystem()
    mounts = []
    ports = []
    userMap = []
    groupMap = []
    capabilities = .container
    allowsNewPrivileges = false
  }

  /// Compares bytes: as characters, a slash and a combining mark after it would be one.
  func isLent(_ source: String) -> Bool {
    lentDirectories.contains { (source + "/").utf8.starts(with: ($0 + "/").utf8) }
  }

  /// The cell's control group, relative to the driver's parent.
  var groupPath: String { (ancestors + [id]).joined(separator: "/") }
}

/// What an image says about the processes that run in it.
public struct ProcessDefaults: Sendable, Equatable {
  /// The program and its first arguments, which stay when others are given after them.
  public var entryPoint: [String] = []
  public var arguments: [String] = []
  public var environment: [String: String] = [:]
  public var directory: String?
  /// Directories that are created if the root lacks them; not stored.
  public var directories: [String] = []
  /// `USER` or `USER:GROUP`, each a name or a number.
  public var user: String?
  /// Added to those of every process, such as for a device.
  public var supplementaryGroups: [UInt32] = []
  public var stopSignal: PosixSignal?
  /// Those that programs in images expect, such as to change the owners of files.
  public var capabilities: Capabilities = []

  public init() {}
}

/// The root file system of a cell.
public struct RootFileSystem: Sendable, Equatable {
  public enum Mode: Sendable, Equatable {
    case readOnly
    /// Writes change the directory itself.
    case readWrite
    /// Writes go to a layer on top: in the directory `upper`, which must exist, or in memory for as long as the cell
    /// lives.
    case overlay(upper: String?)
  }

  /// Directories on the node, topmost first; more than one only with `overlay`, or those of an image.
  public var layers: [String]
  public var mode: Mode
  /// The layers are those of an image, which the daemon keeps in a directory that cells cannot see otherwise.
  public var isImage = false
  /// What is written over an image is used again by a later cell, so `fsync` must be honoured; not stored.
  public var isDurable = false

  public init(layers: [String] = ["/"], mode: Mode = .readOnly) {
    self.layers = layers
    self.mode = mode
  }

  public static let host = RootFileSystem()
  /// For a pod: only what it shares with its containers. Nothing can run in it.
  public static let empty = RootFileSystem(layers: [])

  /// The node's own files with everything that is mounted there, as processes outside of cells have them.
  var isShared: Bool { layers == ["/"] && mode == .readWrite }

  public static func directory(_ path: String, _ mode: Mode = .readOnly) -> RootFileSystem {
    RootFileSystem(layers: [path], mode: mode)
  }
}

/// A mount in a cell's root.
public enum Mount: Sendable, Equatable {
  /// A file or directory of the node. `recursive`: including the mounts below it. `keepsOwners`: user N of the cell
  /// owns what user N of the node owns; nil: only if it is writable. Otherwise the cell accesses it like an
  /// unprivileged account of the node.
  case bind(source: String, target: String, readOnly: Bool = true, recursive: Bool = true, keepsOwners: Bool? = nil)
  /// An empty in-memory file system (tmpfs).
  case memory(target: String, bytes: UInt64, access: MemoryAccess = MemoryAccess())
  /// One of the ``CellConfiguration/emptyDirs`` of the cell's pod.
  case emptyDir(name: String, target: String, readOnly: Bool = false)

  public var target: String {
    switch self {
    case .bind(_, let target, _, _, _), .memory(let target, _, _), .emptyDir(_, let target, _): target
    }
  }
}

/// The mode and owners of a tmpfs, and whether programs in it can be run.
public struct MemoryAccess: Sendable, Equatable {
  public var permissions: UInt32 = 0o1777
  public var user: UInt32 = 0
  public var group: UInt32 = 0
  public var allowsPrograms = true

  public init() {}
}

/// A port inside a cell that is reachable from the node.
public struct PublishedPort: Sendable, Equatable, Hashable {
  public typealias Transport = HostPort.Transport

  /// How the program learns who its client is.
  public enum ClientAddress: String, Sendable {
    /// It does not: all clients from outside come from one address, which is not loopback.
    case hidden
    /// Connections come from the client's address.
    case keep
    case proxyProtocol
  }

  /// Literal IPv4 or IPv6 address of the node.
  public var hostAddress: String
  /// 0: the kernel chooses; `NodeRuntime.ports(cell:)` returns it.
  public var hostPort: UInt16
  public var cellPort: UInt16
  public var transport: Transport
  /// Clients that keep their connections open can be asked to reconnect.
  public var isHTTP = false
  /// `nil`: `keep`, unless the port is published on loopback.
  public var clientAddress: ClientAddress?
  /// Whether clients reach a program that listens only on loopback; `nil`: they do, with a notice.
  public var reachesLoopback: Bool?
  /// Whether other machines can connect.
  public var isPublic: Bool { !hostAddress.hasPrefix("127.") && hostAddress != "::1" }
  /// The kernel forwards its clients to the cell's address.
  public var isDirect = false

  public init(hostAddress: String = "127.0.0.1", hostPort: UInt16, cellPort: UInt16, transport: Transport = .tcp) {
    self.hostAddress = hostAddress
    self.hostPort = hostPort
    self.cellPort = cellPort
    self.transport = transport
  }

  /// The port that it occupies on the node.
  public var host: HostPort { HostPort(address: hostAddress, port: hostPort, transport: transport) }
}
