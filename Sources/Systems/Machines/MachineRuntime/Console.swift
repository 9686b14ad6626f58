import Linux
import Node
import System

/// A machine's serial console: the input and the log of its hypervisor. Ctrl-] ends the session.
struct ConsoleSession: CommandSession {
  private static let escape: UInt8 = 0x1d

  private let node: NodeRuntime
  private let jail: String
  private let log: any LogSource

  init(_ node: NodeRuntime, jail: String) throws(NodeError) {
    self.node = node
    self.jail = jail
    var query = LogQuery(since: wallTime(), stream: .output, follow: true)
    query.joinsLines = false
    log = try node.readLog(cell: jail, process: Jail.hypervisor, query)
  }

  func read() async -> ExecSession.Output? {
    (try? await log.next()).map {
      .output($0.flatMap { $0.bytes + ($0.isPartial ? [] : $0.bytes.last == 13 ? [10] : [13, 10]) })
    }
  }

  func write(_ bytes: [UInt8]) async throws(NodeError) {
    try await node.write(cell: jail, process: Jail.hypervisor, Array(bytes.prefix { $0 != Self.escape }))
    if bytes.contains(Self.escape) { await kill() }
  }

  func closeInput() async { await kill() }
  func resize(_ size: ProcessConfiguration.Terminal) throws(NodeError) {
    throw .unavailable(feature: "resize", reason: "a serial line has no size")
  }
  func signal(_ signal: PosixSignal) async { await kill() }
  func kill() async { await log.finish() }
  func waitForExit() -> ExitReason { .code(0) }
}

/// What a console showed before its machine went down: a file of lines that begin with their time.
actor LastLines: LogSource {
  private var lines: [LogEntry]?

  init(_ path: String, _ query: LogQuery) {
    lines = ((try? Files.read(path)) ?? []).split(separator: 10).map { line in
      let time = line.prefix { $0 != 32 }
      return LogEntry(
        time: WallTime(String(decoding: time, as: UTF8.self)) ?? 0, stream: .output, isPartial: false,
        bytes: Array(line.dropFirst(time.count + 1)))
    }.filter { $0.time >= query.since && query.stream != .errors }.suffix(query.tail ?? .max)
  }

  func next() -> [LogEntry]? { lines.take() }
  func finish() {}
}
