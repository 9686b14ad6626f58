import Images
import Model
import Node

/// A sandbox is a root file system that lasts, with one main process and no way to the outside. The system that creates
/// it decides when it runs, and deletes it; no resource stands for it.
public enum Sandbox {
  /// Of every id.
  public static let prefix = "sandbox-"
  public static let process = "main"
  /// Where every sandbox has the static program `aether-agent`.
  public static let runtime = "/run/aether/aether-agent"
  /// Where that listens for the node. Nobody else may reach it.
  public static let runtimePort: UInt16 = 7079

  public enum State: Sendable, Equatable {
    /// - Parameter loss: why, if nobody asked for it.
    case stopped(loss: String?)
    case hibernated
    /// Unless its host is remote, the node has a cell with its id, in whose network 127.0.0.1 is the sandbox and 127.0.0.53 is free for the node.
    case up(main: ProcessState?)
  }

  public struct Size: Sendable, Hashable {
    public var memoryBytes: Int64
    public var millicores: Int64

    public init(memoryBytes: Int64, millicores: Int64) {
      (self.memoryBytes, self.millicores) = (memoryBytes, millicores)
    }
  }

  /// What a sandbox gets of other resources.
  public struct Supplies: Sendable {
    /// The resource that uses the volumes. They are released when the sandbox stops.
    public var user: VolumeUser?
    public var volumes: [VolumeMount] = []
    public var files: [SecretFiles] = []
    public var network: CellNetwork?
    /// The resource whose SPIFFE identity the sandbox gets, or `nil` if it gets none.
    public var identity: (key: ResourceKey, uid: String)?

    public init() {}
  }

  /// All that a ``RemoteSandboxHost`` needs to know of a sandbox.
  public struct Plan: Sendable {
    public var resource: ResourceKey
    /// A reference, which the host pulls.
    public var image: String?
    public var isMachine: Bool
    public var size: Size
    public var diskBytes: Int64
    /// The only folder that lasts.
    public var state: String
    /// Of the runtime.
    public var environment: [String: String]
    /// One that runs with another value is replaced.
    public var boot: String

    public init(
      resource: ResourceKey, image: String?, isMachine: Bool, size: Size, diskBytes: Int64, state: String,
      environment: [String: String], boot: String
    ) {
      (self.resource, self.image, self.isMachine, self.size) = (resource, image, isMachine, size)
      (self.diskBytes, self.state, self.environment, self.boot) = (diskBytes, state, environment, boot)
    }
  }
}

/// What can be done with a sandbox wherever it is. Calls that change a state do nothing where they do not apply.
public protocol SandboxRunner: Sendable {
  /// Ids whose state may have changed; for one reader.
  var changes: AsyncStream<String> { get }
  /// `nil`: there is no such sandbox.
  func state(_ id: String) async -> Sandbox.State?

  /// Frees its memory. Where that cannot be saved, it stops.
  func hibernate(_ id: String) async throws
  func stop(_ id: String) async throws
  /// Like a loss of power; does not wait for other calls, which fail.
  func kill(_ id: String) async
  /// Makes another sandbox that is what this one would be if it hibernated now.
  func copy(_ id: String, to target: String) async throws
  func remove(_ id: String) async throws

  func exec(_ id: String, _ command: ProcessConfiguration) async throws -> any CommandSession
  func readLog(_ id: String, _ query: LogQuery) async throws -> any LogSource
}

/// Keeps this node's sandboxes of one kind of isolation.
public protocol SandboxHost: SandboxRunner {
  var ids: [String] { get }
  /// The folder that has all of its data.
  func folder(_ id: String) -> String

  /// Makes a stopped one. One that exists must be stopped; it keeps its files, and gets the larger disk.
  func create(_ id: String, owner: String, image: StoredImage?, diskBytes: Int64) async throws
  /// Wakes it, or boots it with that size; then starts `main` unless the main process runs.
  ///
  /// - Parameter supplies: unless it is booted, it must have these mounts already. It gets the network and the present
  ///   contents of the files.
  func start(_ id: String, _ size: Sandbox.Size, main: ProcessConfiguration, _ supplies: Sandbox.Supplies) async throws
}

/// Keeps the sandboxes of a node without a daemon. The only way into one is `exec`, and its id is ``Sandbox/prefix`` and
/// the uid of its resource.
public protocol RemoteSandboxHost: SandboxRunner {
  var node: String { get }
  /// Why it cannot give sandboxes kernels of their own; `nil` if it can.
  func lackOfMachines() async throws -> String?
  /// Makes what is missing of it, and returns when the runtime has been started.
  func start(_ id: String, _ plan: Sandbox.Plan) async throws
  /// Waits until the host has time for another operation on a sandbox. Operations that have begun come first.
  func waitForTurn(_ id: String) async
  /// What a start is waiting for.
  func progress(of id: String) -> String?
}

/// The service that may have one.
public protocol RemoteSandboxProvider: Sendable {
  var sandboxes: (any RemoteSandboxHost)? { get }
}

/// Sandboxes with kernels of their own.
public protocol MachineSandboxHost: SandboxHost {
  /// Differs when a sandbox that is booted now would differ from an earlier one.
  ///
  /// - Throws: what the node lacks to run any.
  func edition() throws -> String
  /// The progress of building what they boot; `nil`: no build is under way.
  var buildProgress: String? { get }
  func waitUntilBuilt() async throws
  /// Makes a hibernated sandbox boot at its next start, if its memory holds another guest than the node's current one.
  ///
  /// - Returns: Whether its memory has been discarded.
  func discardMemoryOfOldGuest(_ id: String) async throws -> Bool
  /// Sets the name by which people know a sandbox, such as `agent scout`, for `aether doctor`.
  func setTitle(_ title: String, of id: String) async
  /// Hibernates it so that its copies share its memory and disk, and take space only for what they change.
  func makeTemplate(_ id: String) async throws
  /// Checks the folder of a stopped or hibernated sandbox of another node, and makes it fit for this one.
  func accept(_ folder: String, as id: String, owner: String) async throws
  /// The same for a folder from a backup of this node.
  func reassign(_ folder: String, to id: String) throws
  /// Takes an accepted folder in place of the sandbox with that id.
  func adopt(_ folder: String, as id: String) async throws
}
