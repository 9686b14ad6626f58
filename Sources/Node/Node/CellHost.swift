import Dialer
import Linux

/// Where cells run: on this node's kernel, or each in a machine of its own. ``NodeRuntime`` describes the calls.
public protocol CellHost: Sendable {
  associatedtype Session: CommandSession

  func createCell(_ configuration: CellConfiguration, secrets: [SecretFiles]) async throws(NodeError) -> CellStatus
  func updateCell(_ id: String, limits: CgroupLimits, ports: [PublishedPort], labels: [String: String])
    async throws(NodeError) -> CellStatus
  func updateNetwork(cell id: String, _ network: CellNetwork?) async throws(NodeError)
  func replaceFiles(cell id: String, _ files: [SecretFiles], labels: [String: String]) async throws(NodeError)
  func setPaused(cell id: String, _ paused: Bool) async throws(NodeError)
  func removeCell(_ id: String) async throws(NodeError)
  func list() async -> [CellStatus]
  func status(cell id: String) async throws(NodeError) -> CellStatus
  func status(cell id: String, process: String) async throws(NodeError) -> ProcessStatus
  func defaults(cell id: String) async throws(NodeError) -> ProcessDefaults
  func stats(cell id: String, process: String?) async throws(NodeError) -> NodeStats
  func startProcess(cell id: String, _ configuration: ProcessConfiguration) async throws(NodeError) -> ProcessStatus
  func stopProcess(cell id: String, process: String, signal: PosixSignal?, grace: Duration?) async throws(NodeError)
    -> ProcessState
  func signal(cell id: String, process: String, _ signal: PosixSignal) async throws(NodeError)
  func removeProcess(cell id: String, process: String) async throws(NodeError)
  func exec(cell id: String, _ configuration: ProcessConfiguration) async throws(NodeError) -> Session
  func readLog(cell id: String, process: String, _ query: LogQuery) async throws(NodeError) -> any LogSource
}

/// A program whose streams are connected to the caller. ``ExecSession`` describes the calls.
public protocol CommandSession: Sendable {
  func read() async -> ExecSession.Output?
  func write(_ bytes: [UInt8]) async throws(NodeError)
  func closeInput() async
  func resize(_ size: ProcessConfiguration.Terminal) async throws(NodeError)
  func signal(_ signal: PosixSignal) async throws(NodeError)
  func kill() async throws(NodeError)
  func waitForExit() async -> ExitReason
}

/// The lines of a log. ``LogReader`` describes the calls.
public protocol LogSource: Sendable {
  func next() async throws -> [LogEntry]?
  func finish() async
}

/// Which lines of a log are wanted.
public struct LogQuery: Sendable {
  public var since: WallTime
  public var tail: Int?
  public var stream: LogEntry.Stream?
  public var follow: Bool
  /// False: parts of lines come as they were written, such as a prompt.
  public var joinsLines = true

  public init(since: WallTime = 0, tail: Int? = nil, stream: LogEntry.Stream? = nil, follow: Bool = false) {
    self.since = since
    self.tail = tail
    self.stream = stream
    self.follow = follow
  }
}

/// The service that has the node, for the services that start after it.
public protocol NodeProvider: Sendable {
  var node: NodeRuntime { get }
}

extension ExecSession: CommandSession {}
extension LogReader: LogSource {}

extension NodeRuntime: CellHost {
  public nonisolated func readLog(cell id: String, process: String, _ query: LogQuery) throws(NodeError)
    -> any LogSource
  {
    var log = try logs(
      cell: id, process: process, since: query.since, tail: query.tail, stream: query.stream, follow: query.follow)
    log.joinsLines = query.joinsLines
    return log.open()
  }
}

/// Runs cells in virtual machines, whose hypervisors are in jails with the ids of those cells.
public protocol MachineHost: CellHost {
  /// The jail of a cell, or of a container's pod: from before it is created until after it is removed.
  func jail(of id: String) -> String?
  /// The jail of a declared machine, by its uid.
  func jail(ofMachine uid: String) -> String?
  /// Gives the guest of a cell the addresses that a link of its jail has got from a CNI plugin.
  func handOver(_ addresses: [IPNetwork], on link: String, to id: String) async throws(NodeError)
}
