import Linux
import Node
import Synchronization

/// A session with the process of a container: its log from now on, and its input.
final class Attachment: CommandSession {
  private let node: NodeRuntime
  private let id: String
  private let log: LogReader
  /// `stdin_once`.
  private let closesInput: Bool
  private let pending = Mutex<ArraySlice<LogEntry>>([])
  private let detached = Atomic(false)
  private let ending: AsyncStream<Never>.Continuation
  private let ended: Task<Void, Never>

  init(to id: String, on node: NodeRuntime, closesInput: Bool) async throws(NodeError) {
    (self.node, self.id, self.closesInput) = (node, id, closesInput)
    var sequence = try node.logs(cell: id, process: ContainerPlan.processID, since: wallTime(), follow: true)
    sequence.joinsLines = false
    log = sequence.open()
    let (stream, ending) = AsyncStream.makeStream(of: Never.self)
    self.ending = ending
    ended = Task { for await _ in stream {} }
    await log.start()
  }

  var isDetached: Bool { detached.load(ordering: .relaxed) }

  func read() async -> ExecSession.Output? {
    while !isDetached {
      let output = pending.withLock { entries -> ExecSession.Output? in
        guard let stream = entries.first?.stream else { return nil }
        var bytes: [UInt8] = []
        while entries.first?.stream == stream, let entry = entries.popFirst() {
          bytes += entry.bytes + (entry.isPartial ? [] : [UInt8(ascii: "\n")])
        }
        return stream == .output ? .output(bytes) : .errors(bytes)
      }
      if let output { return output }
      guard let entries = await log.next() else { break }
      pending.withLock { $0 = entries[...] }
    }
    return nil
  }

  func write(_ bytes: [UInt8]) async throws(NodeError) {
    try await node.write(cell: id, process: ContainerPlan.processID, bytes)
  }

  func closeInput() async {
    // It fails when the process has ended.
    if closesInput { try? await node.closeInput(cell: id, process: ContainerPlan.processID) }
  }

  func resize(_ size: ProcessConfiguration.Terminal) async throws(NodeError) {
    try await node.resize(cell: id, process: ContainerPlan.processID, size)
  }

  func signal(_ signal: PosixSignal) async throws(NodeError) {
    try await node.signal(cell: id, process: ContainerPlan.processID, signal)
  }

  /// Detaches; the process runs on.
  func kill() async {
    detached.store(true, ordering: .relaxed)
    await closeInput()
    await end()
  }

  /// What has been written can still be read.
  func end() async {
    await log.finish()
    ending.finish()
  }

  /// Clients learn the exit code from the status of the container.
  func waitForExit() async -> ExitReason {
    await ended.value
    return .code(0)
  }
}
