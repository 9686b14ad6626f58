import Glibc
import System

/// A program that runs virtual machines. It is started in a jail, with the guest's console as its standard streams, and
/// is controlled through sockets. Calls block. Its answers are not trusted: a guest may have taken it over.
public protocol Hypervisor: Sendable {
  /// As in `spec.driver`.
  var name: String { get }
  /// The file name of the program.
  var program: String { get }
  var features: HypervisorFeatures { get }
  /// The files that ``save(_:)`` creates in ``Jailed/saved``.
  var stateFiles: [String] { get }

  /// The words after the program.
  func arguments(_ hardware: Hardware, restores: Bool) -> [String]
  func environment(_ hardware: Hardware) -> [String: String]
  /// Returns when the kernel has been started.
  func boot(_ hardware: Hardware, _ sockets: Sockets) throws
  /// Loads what was saved; the machine is paused afterwards.
  ///
  /// - Parameter saved: ``Jailed/saved`` as the daemon sees it.
  func restore(_ hardware: Hardware, from saved: String, _ sockets: Sockets) throws
  /// Idempotent.
  func setPaused(_ isPaused: Bool, _ sockets: Sockets) throws
  /// Whether the hypervisor has paused the guest by itself, because the node has no space for a write. Resuming the
  /// guest tries that write again.
  func isWaitingForSpace(_ sockets: Sockets) throws -> Bool
  /// Saves a paused machine, which can be resumed afterwards.
  func save(_ sockets: Sockets) throws
  /// Asks the guest to do with so much of the memory that it booted with.
  func setMemory(bytes: Int64, _ hardware: Hardware, _ sockets: Sockets) throws
  /// Asks a guest without aetherd to shut down.
  func pressPowerButton(_ sockets: Sockets) throws
  /// Opens a stream to aetherd in the guest. May throw while that is not listening yet.
  func connect(_ channel: GuestChannel, _ sockets: Sockets) throws -> Channel
}

extension Hypervisor {
  public func environment(_ hardware: Hardware) -> [String: String] { [:] }
  public func isWaitingForSpace(_ sockets: Sockets) throws -> Bool { false }

  /// Where the program is installed.
  public var path: String? {
    let folders = getenv("PATH").map { String(cString: $0) } ?? ""
    return (folders + ":/usr/local/bin:/usr/bin").split(separator: ":").map { "\($0)/\(program)" }
      .first { $0.hasPrefix("/") && access($0, X_OK) == 0 }.map(Files.resolved)
  }
}

public let hypervisors: [any Hypervisor] = [QEMU(), Firecracker(), CloudHypervisor()]

public struct HypervisorFeatures: OptionSet, Sendable {
  public var rawValue: UInt8

  public init(rawValue: UInt8) { self.rawValue = rawValue }

  /// It runs without KVM, too.
  public static let emulation = Self(rawValue: 1)
  /// It follows ``Hardware/memory``, and leaves memory out of what it saves.
  public static let memoryFile = Self(rawValue: 2)
  /// Disks in qcow2 format on top of others.
  public static let diskOverlays = Self(rawValue: 4)
  public static let sharedFolders = Self(rawValue: 8)
  /// It reads the console's input only from a terminal.
  public static let terminalConsole = Self(rawValue: 16)
  /// It pauses the guest at a write for which the node has no space, instead of giving the guest an error.
  public static let waitsForSpace = Self(rawValue: 32)
}

/// The streams between a node and aetherd in a guest: the numbers of virtio-serial ports, or of vsock ports.
public enum GuestChannel: UInt32, Sendable, CaseIterable {
  case control = 1
  case calls = 2
}

/// Paths and names in the jail.
public enum Jailed {
  /// The machine's files. The hypervisor cannot create any there.
  public static let files = "/machine"
  public static let memory = files + "/memory"
  /// The library of `qemu-preload`.
  public static let preload = ["LD_PRELOAD": files + "/preload.so"]
  /// Writable while a machine is being saved.
  public static let saved = files + "/saved"
  /// Where the hypervisor creates its sockets.
  public static let sockets = "/run"
  /// Where virtiofsd listens.
  public static let fileServer = sockets + "/files"
  /// The tag under which the guest mounts its folder.
  public static let shareTag = "share"
}

/// The devices of a machine. Paths are those in the jail.
public struct Hardware: Sendable, Equatable {
  public enum Memory: Sendable {
    case anonymous
    /// Writes go to ``Jailed/memory``.
    case ownFile
    /// ``Jailed/memory`` belongs to a snapshot: pages are copied when they are written.
    case sharedFile
  }

  public struct Disk: Sendable, Equatable {
    public var path: String
    public var isReadOnly: Bool
    /// qcow2, not raw.
    public var isOverlay: Bool

    public init(_ path: String, isReadOnly: Bool, isOverlay: Bool = false) {
      self.path = path
      self.isReadOnly = isReadOnly
      self.isOverlay = isOverlay
    }
  }

  /// A multiple of 1 MiB.
  public var memoryBytes: Int64
  public var cpuCount: Int
  public var kernel: String
  public var initrd: String?
  public var kernelArguments: [String] = []
  /// In the order of the guest's /dev/vda, /dev/vdb.
  public var disks: [Disk] = []
  public var memory = Memory.anonymous
  public var usesKVM = true
  /// The guest is not ours: it has no channels, and may expect PCI devices and the console hvc0.
  public var isForeign = false
  public var sharesFolder = false
  /// The name of a tap device that exists, and the guest's address on it, such as `02:ae:00:00:00:02`.
  public var tap: String
  public var hardwareAddress: String

  public init(memoryBytes: Int64, cpuCount: Int, kernel: String, tap: String, hardwareAddress: String) {
    self.memoryBytes = memoryBytes
    self.cpuCount = cpuCount
    self.kernel = kernel
    self.tap = tap
    self.hardwareAddress = hardwareAddress
  }

  /// Whether the kernel is told to use virtio's console instead of the serial port.
  var usesVirtioConsole: Bool {
    kernelArguments.flatMap { $0.split(separator: " ") }.last { $0.hasPrefix("console=") } == "console=hvc0"
  }
}

/// Why something cannot be done with a machine, as a sentence for its user.
public struct MachineError: Error, Equatable, CustomStringConvertible {
  public var description: String

  public init(_ description: String) { self.description = description }
}
