import System
import CLinux
import Glibc
import Linux
import Net

/// A program run in a cell with its streams connected to this object. Read output until nil, then ask for the exit
/// reason.
public actor ExecSession {
  public enum Output: Sendable, Equatable {
    case output([UInt8])
    case errors([UInt8])
  }

  private let cell: Cell
  private let id: String
  private let input: StreamWriter
  /// Of process 1 with a terminal: its pid on the node.
  private let leader: Int32?
  private var readers: [(raw: Int32, isErrors: Bool)]
  private var turn = 0
  private let exit: Task<ExitReason, Never>
  private var hasExited = false
  /// Bytes that are still read after the program's end. A pipe holds at most this much, and descendants that are still
  /// running may write forever.
  private var restMax = 1 << 20
  private var wait: AnyReadable?

  public nonisolated var unownedExecutor: UnownedSerialExecutor { cell.loop.asUnownedSerialExecutor() }

  /// Maximum size of one chunk of output.
  static let pieceMax = 32_768

  init(
    cell: Cell, id: String, input: StreamWriter, leader: Int32?, readers: [(raw: Int32, isErrors: Bool)],
    exit: Task<ExitReason, Never>
  ) {
    self.cell = cell
    self.id = id
    self.input = input
    self.leader = leader
    self.readers = readers
    self.exit = exit
    for reader in readers { _ = clinux_set_blocking(reader.raw, 0) }
    Task(executorPreference: cell.loop) { [weak self] in
      _ = await exit.value
      await self?.exited()
    }
  }

  deinit {
    for reader in readers { close(reader.raw) }
  }

  private func exited() {
    hasExited = true
    wait?.finish()
  }

  /// The next chunk of output; nil at the end. Unread output blocks the program once its pipe is full, so nothing
  /// accumulates here. The output ends with the program, even if a descendant still holds the streams open.
  public func read() async -> Output? {
    while !readers.isEmpty {
      // Checked before reading: once the program has ended, all its output is already in the pipe.
      let isRest = hasExited
      for _ in readers.indices {
        turn += 1
        let index = turn % readers.count
        let reader = readers[index]
        var count = 0
        let piece = [UInt8](unsafeUninitializedCapacity: ExecSession.pieceMax) { buffer, used in
          count = Glibc.read(reader.raw, buffer.baseAddress, buffer.count)
          used = max(0, count)
        }
        if count > 0, restMax > 0 {
          if isRest { restMax -= count }
          return reader.isErrors ? .errors(piece) : .output(piece)
        }
        if count < 0, errno == EINTR || (errno == EAGAIN && !isRest) { continue }
        // End of file; a terminal reports EIO when no process has it open any more.
        close(reader.raw)
        readers.remove(at: index)
        break
      }
      await waitForOutput()
    }
    return nil
  }

  private func waitForOutput() async {
    guard !readers.isEmpty, !hasExited else { return }
    var polled = readers.map { pollfd(fd: $0.raw, events: Int16(POLLIN), revents: 0) }
    if poll(&polled, nfds_t(polled.count), 0) > 0 { return }
    await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
      // Checked again here: other calls may have run on the actor since the check above.
      if hasExited { return continuation.resume() }
      wait = AnyReadable(readers.map(\.raw), cell.loop, continuation)
    }
    wait = nil
  }

  /// Writes to the program's standard input. Waits while the program does not read.
  public func write(_ bytes: [UInt8]) async throws(NodeError) {
    // Before the write: a program may remove its handler while it handles the signal.
    if let leader, let signal = await input.signal(typedIn: bytes, for: leader), await cell.hold(id, for: signal) {
      return try await kill()
    }
    try await input.write(bytes)
  }

  /// Closes the standard input.
  public func closeInput() async { await input.close() }

  public func resize(_ size: ProcessConfiguration.Terminal) async throws(NodeError) { try await input.resize(size) }

  /// Sends a signal, which has its default action also for a process 1 without a handler.
  public func signal(_ signal: PosixSignal) async throws(NodeError) {
    if await cell.hold(id, for: signal) { return try await kill() }
    try await cell.signal(id, signal)
  }

  /// Kills the program and everything it started.
  public func kill() async throws(NodeError) { try await cell.kill(id) }

  /// Waits for the program's end and returns how it ended.
  public func waitForExit() async -> ExitReason { await exit.value }

  /// Collects all output until the end, for short programs.
  public func collect(limit: Int = 1 << 20) async -> (output: [UInt8], errors: [UInt8], exit: ExitReason) {
    var output: [UInt8] = []
    var errors: [UInt8] = []
    while output.count + errors.count < limit, let piece = await read() {
      switch piece {
      case .output(let bytes): output += bytes
      case .errors(let bytes): errors += bytes
      }
    }
    return (output, errors, await waitForExit())
  }
}

/// Waits until one of several descriptors is readable, or until it is woken. On the loop only.
private final class AnyReadable {
  private var watches: [(watch: DescriptorWatch, raw: Int32)] = []
  private var continuation: CheckedContinuation<Void, Never>?

  init(_ raws: [Int32], _ loop: EventLoop, _ continuation: CheckedContinuation<Void, Never>) {
    self.continuation = continuation
    for raw in raws {
      let copy = clinux_duplicate(raw, 3)
      guard copy >= 0 else { continue }
      if let watch = try? loop.register(copy, .readable, handler: { [weak self] _ in self?.finish() }) {
        watches.append((watch, copy))
      } else {
        close(copy)
      }
    }
    if watches.isEmpty { finish() }
  }

  func finish() {
    for (watch, raw) in watches {
      watch.cancel()
      close(raw)
    }
    watches = []
    continuation?.resume()
    continuation = nil
  }
}

extension Cell {
  private static let execPrefix = "exec-"

  func exec(_ configuration: ProcessConfiguration) async throws(NodeError) -> ExecSession {
    // A command for the cell in its guest, which has come too early.
    guard self.configuration.role != .jail else { throw .notRunning(self.id) }
    guard !isPaused else { throw .paused(self.id) }
    removeEmptyExecGroups()
    execCount += 1
    let id = "\(Cell.execPrefix)\(getpid())-\(execCount)"
    var configuration = configuration
    configuration.id = id
    configuration.input = .none
    let session: (input: Int32, readers: [(raw: Int32, isErrors: Bool)])
    if configuration.terminal != nil {
      try await start(configuration, standard: nil, isTethered: true)
      // It stays in the table until it is removed below, however soon the command ends.
      guard let terminal = processes[id]?.input else { throw .notRunning(self.id) }
      processes[id]?.input = nil
      session = (terminal, [(clinux_duplicate(terminal, 3), false)])
    } else {
      session = try await startWithPipes(configuration)
    }
    let exit = Task(executorPreference: loop) { [self] () -> ExitReason in
      let state = try? await waitForExit(id)
      await discard(id)
      return state?.exitReason ?? .cellLost
    }
    let isLeader = configuration.terminal != nil && processes[id]?.configuration.isMain == true
    return ExecSession(
      cell: self, id: id, input: StreamWriter(owning: session.input, loop: loop),
      leader: isLeader ? processes[id]?.pid : nil, readers: session.readers, exit: exit)
  }

  /// Removes the control groups of commands whose descendants have ended since.
  private func removeEmptyExecGroups() {
    guard let groups, let own = group else { return }
    for name in (try? Files.names(in: own.unifiedDirectory)) ?? []
    where name.hasPrefix(Cell.execPrefix) && processes[name] == nil {
      groups.find("\(configuration.groupPath)/\(name)")?.remove(retries: 0)
    }
  }

  private func startWithPipes(
    _ configuration: ProcessConfiguration
  ) async throws(NodeError) -> (input: Int32, readers: [(raw: Int32, isErrors: Bool)]) {
    let ends: [(reader: Int32, writer: Int32)]
    var configuration = configuration
    var program: (stream: Int, descriptor: Int32)?
    defer { if let program { close(program.descriptor) } }
    do throws(SystemError) {
      program = try FileCopy.program(for: &configuration, context.initExecutable.raw)
      ends = [try FileDescriptor.Pipe().split(), try FileDescriptor.Pipe().split(), try FileDescriptor.Pipe().split()]
    } catch {
      throw NodeError(error, step: "exec")
    }
    // The program may run as any user and open its own /dev/stdout; no other process has a path to the pipe.
    for end in ends { fchmod(end.reader, 0o666) }
    defer {
      close(ends[0].reader)
      close(ends[1].writer)
      close(ends[2].writer)
    }
    do throws(NodeError) {
      var standard = [ends[0].reader, ends[1].writer, ends[2].writer]
      if let program { standard[program.stream] = program.descriptor }
      try await start(configuration, standard: standard, isTethered: true)
    } catch {
      close(ends[0].writer)
      close(ends[1].reader)
      close(ends[2].reader)
      throw error
    }
    return (ends[0].writer, [(ends[1].reader, false), (ends[2].reader, true)])
  }
}
