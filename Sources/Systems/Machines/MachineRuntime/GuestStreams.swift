import GRPC
import GuestProtocol
import Linux
import Node

/// A command in a guest.
public actor GuestSession: CommandSession {
  private let call: GRPCDuplexCall<Wire.Input, Wire.Output>
  private var exit: ExitReason?
  private var reading: Task<ExecSession.Output?, Never>?

  init(_ start: Wire.Input.Action, _ guest: Wire.GuestClient) async throws {
    call = try await guest.attach()
    try await call.send(.init(action: start))
    guard case .started(let report) = try await call.replies.next()?.content else {
      throw NodeError.supervisor("the guest did not start the command")
    }
    if let failure = report.failure { throw failure.error }
  }

  /// The call has one reader at a time; whoever waits for the exit shares what that gets.
  public func read() async -> ExecSession.Output? {
    guard exit == nil else { return nil }
    let task = reading ?? Task { await next() }
    reading = task
    return await task.value
  }

  private func next() async -> ExecSession.Output? {
    defer { reading = nil }
    let reply = try? await call.replies.next()
    switch reply?.content {
    case .output(let bytes): return .output(bytes)
    case .errors(let bytes): return .errors(bytes)
    case .exit(let reported): exit = reported.exitReason
    case .started, nil: exit = .cellLost
    }
    return nil
  }

  public func waitForExit() async -> ExitReason {
    while await read() != nil {}
    return exit ?? .cellLost
  }

  public func write(_ bytes: [UInt8]) async throws(NodeError) { try await send(.write(bytes)) }

  /// Fails only when the command has ended.
  public func closeInput() async { try? await send(.close(.init())) }

  public func resize(_ size: ProcessConfiguration.Terminal) async throws(NodeError) {
    try await send(.resize(UInt32(size.rows) << 16 | UInt32(size.columns)))
  }

  /// Does not wait behind input that the command leaves unread.
  public func signal(_ signal: PosixSignal) throws(NodeError) {
    guard exit == nil else { throw .notRunning("the command") }
    Task { try await send(.signal(signal.rawValue)) }
  }

  public func kill() { call.cancel() }

  private func send(_ action: Wire.Input.Action) async throws(NodeError) {
    do { try await call.send(.init(action: action)) } catch { throw .notRunning("the command") }
  }
}

/// A log in a guest.
struct GuestLog: LogSource {
  private let call: GRPCDuplexCall<Wire.LogRequest, Wire.Lines>

  init(_ process: String, in container: String, _ query: LogQuery, _ guest: Wire.GuestClient) async throws {
    call = try await guest.readLog()
    try await call.send(
      .init(
        process: process, since: query.since, tail: query.tail.map { UInt32(clamping: $0) },
        stream: query.stream?.rawValue ?? "", follow: query.follow, container: container))
  }

  func next() async throws -> [LogEntry]? {
    try await call.replies.next()?.lines.map {
      LogEntry(time: $0.time, stream: $0.isErrors ? .errors : .output, isPartial: $0.isPartial, bytes: $0.text)
    }
  }

  /// Fails only when the log has ended.
  func finish() async { try? await call.send(.init()) }
}
