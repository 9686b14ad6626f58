import System
import CLinux
import Glibc
import Linux
import Net
import Synchronization

/// Where a node keeps its state.
public struct NodeDirectories: Sendable, Equatable {
  /// Persistent across reboots: configurations and logs.
  public var state: String
  /// Not persistent: sockets.
  public var run: String

  public init(state: String, run: String) {
    self.state = state
    self.run = run
  }

  var cells: String { state + "/cells" }
  func cell(_ id: String) -> String { "\(state)/cells/\(id)" }
  func configuration(_ id: String) -> String { cell(id) + "/cell.json" }
  func logs(_ id: String) -> String { cell(id) + "/logs" }
  func processes(_ id: String) -> String { cell(id) + "/processes" }
  func process(_ id: String, _ process: String) -> String { "\(cell(id))/processes/\(process).json" }
  /// Links to the logs of declared processes, under their names.
  var namedLogs: String { state + "/logs" }
  var runCells: String { run + "/cells" }
  func runCell(_ id: String) -> String { "\(run)/cells/\(id)" }
  /// An empty directory on which supervisors assemble roots, each in its own mount namespace.
  var sharedStage: String { run + "/stage" }
  /// The same for a supervisor that leaves a report in it.
  func stage(_ id: String) -> String { runCell(id) + "/root" }
}

/// State that all cells of a node share.
final class NodeContext: Sendable {
  let directories: NodeDirectories
  /// nil: control groups are not available on this machine or to this user.
  let groups: CgroupDriver?
  /// Why they are not available.
  let groupsReason: String
  /// Paths that no cell sees: the daemon's own directories, and kernel files that describe the machine.
  let hidden: MountPlan.Hidden
  /// The executable `aether-init`.
  let initExecutable: FileDescriptor
  let filter: [UInt8]
  let events = EventHub()
  let machineEvents = EventHub()
  let machines = Mutex<(any MachineHost)?>(nil)
  let sharedPorts = SharedPorts()
  let clients = CellClients()
  let processEvents = ProcessEvents()
  /// Held while this runtime uses the directories.
  let lock: FileDescriptor
  let favor: FileDescriptor?
  let networks: CellNetworks
  let isRoot = geteuid() == 0

  init(
    directories: NodeDirectories, hidden: [String], groups: CgroupDriver?, groupsReason: String,
    initExecutable: consuming FileDescriptor, lock: consuming FileDescriptor, favor: consuming FileDescriptor?,
    networks: CellNetworks
  ) {
    self.directories = directories
    self.hidden = MountPlan.Hidden(daemon: hidden + [directories.state, directories.run])
    self.groups = groups
    self.groupsReason = groupsReason
    self.initExecutable = initExecutable
    self.lock = lock
    self.favor = favor
    self.networks = networks
    filter = SeccompFilter.standard.bytes
  }
}

/// Broadcasts each event to all listeners.
final class EventHub: Sendable {
  /// Events that a slow listener may lag behind before it loses the oldest; it recovers by reading the full list.
  static let backlogMax = 16_384

  private struct Listeners {
    var next = 0
    var streams: [Int: AsyncStream<NodeEvent>.Continuation] = [:]
  }

  private let listeners = Mutex(Listeners())

  /// Called outside of the lock: a listener that is being cancelled holds its task's lock and waits for this one, while
  /// resuming it needs the task's lock.
  func send(_ event: NodeEvent) {
    let streams = listeners.withLock { Array($0.streams.values) }
    for stream in streams { stream.yield(event) }
  }

  func stream() -> AsyncStream<NodeEvent> {
    let (stream, continuation) = AsyncStream.makeStream(
      of: NodeEvent.self, bufferingPolicy: .bufferingNewest(EventHub.backlogMax))
    let id = listeners.withLock { listeners in
      listeners.next += 1
      listeners.streams[listeners.next] = continuation
      return listeners.next
    }
    continuation.onTermination = { [weak self] _ in self?.listeners.withLock { $0.streams[id] = nil } }
    return stream
  }

  func finish() {
    let streams = listeners.withLock { listeners in
      defer { listeners.streams = [:] }
      return Array(listeners.streams.values)
    }
    for stream in streams { stream.finish() }
  }
}
