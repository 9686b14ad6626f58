import Bytes
import CAgent
import Glibc
import JSON
import Synchronization
import System

/// A process that a client has started. A thread of its own collects its output, so that it needs no connection.
final class Command: Sendable {
  struct State {
    var backlog = Backlog()
    /// Those of the backlog's readers.
    var wakes: [Int32: Signal] = [:]
    var input: Stream?
    /// Until it has been reaped.
    var child: Spawned?
    var deadline: SuspendingClock.Instant?
    var exit: Spawned.Exit?
    /// Since when the backlog has all of its output.
    var endedAt: SuspendingClock.Instant?
  }

  let pid: pid_t
  let tag: String?
  let configuration: JSON
  let hasTerminal: Bool
  let takesInput: Bool
  let state: Mutex<State>
  /// Held while writing, so that inputs do not mix.
  private let writing = Mutex(())
  /// Raised when a reader has gone on, or away.
  let progress: Signal

  init(
    _ request: JSON, as account: Account, in usual: String = "", environment: [String: String],
    deadline: SuspendingClock.Instant?, onEnd: @escaping @Sendable () -> Void
  ) throws {
    let process = request["process"] ?? [:]
    let (size, own) = (try Self.size(request), try process.variables("envs"))
    var environment = environment.merging(account.variables) { $1 }.merging(own) { $1 }
    let directory = try account.resolve(process.string("cwd") ?? usual)
    guard Files.isDirectory(directory) else { throw Failure("cwd \(directory) does not exist, or is not a directory") }
    guard var program = try process.string("cmd"), !program.isEmpty else { throw Failure("process.cmd is missing") }
    if program == "/bin/bash", !Files.exists(program) { program = Spawned.find("bash", environment) ?? "/bin/sh" }
    let arguments = try process.strings("args")
    Preparation.keepPath(of: &environment, for: arguments)
    (tag, hasTerminal) = (try request.string("tag"), size != nil)
    configuration = JSON.null.with([
      "cmd": process["cmd"], "args": .array(arguments.map(JSON.string)), "envs": JSON(own), "cwd": process["cwd"],
    ])
    takesInput = try request.flag("stdin") != false || size != nil
    progress = try Signal()

    let ends = try size.map(Self.terminal) ?? [true, false, false].map(Stream.pipe)
    // Programs open them again, as /dev/stdout or /dev/tty.
    for end in ends { fchown(end.theirs.descriptor.raw, account.id, account.groups[0]) }
    var theirs = ends.map(\.theirs)
    if !takesInput { theirs[0] = Stream(owning: try FileDescriptor.open("/dev/null").release()) }
    let child: Spawned
    do {
      child = try Spawned(
        [program] + arguments, in: directory, environment: environment, on: theirs,
        hasTerminal: size != nil, user: account.id, groups: account.groups)
    } catch let error as SystemError where error.errno == ENOENT {
      // Clients take "not found" to be about the sandbox or a pid.
      throw Failure("the program \(program) is not in the sandbox")
    }
    pid = child.pid
    state = Mutex(State(input: takesInput ? ends[0].ours : nil, child: child, deadline: deadline))
    let outputs = size == nil ? ["stdout": ends[1].ours, "stderr": ends[2].ours] : ["pty": ends[0].ours]
    do {
      try Thread.start(name: "command") {
        self.collect(outputs, of: child.process)
        onEnd()
      }
    } catch {
      signal(SIGKILL)
      throw error
    }
  }

  private static func size(_ request: JSON) throws -> (columns: UInt16, rows: UInt16)? {
    guard try request.field("pty", \.objectValue, accepted: "an object") != nil else { return nil }
    let size = request["pty"]?["size"] ?? [:]
    return try (UInt16(size.number("cols", upTo: 65_535) ?? 0), UInt16(size.number("rows", upTo: 65_535) ?? 0))
  }

  private static func terminal(_ size: (columns: UInt16, rows: UInt16)) throws -> [(ours: Stream, theirs: Stream)] {
    var ends: [Int32] = [-1, -1]
    if cagent_terminal(&ends) != 0 { throw SystemError("open", "/dev/ptmx", errno: errno) }
    let master = Stream(owning: ends[0])
    master.descriptor.setBlocking(false)
    cagent_resize(ends[0], size.columns, size.rows)
    return Array(repeating: (master, Stream(owning: ends[1])), count: 3)
  }

  var isRunning: Bool { state.withLock { $0.exit == nil } }
  var endedAt: SuspendingClock.Instant? { state.withLock { $0.endedAt } }
  var heldBytes: Int { state.withLock { $0.backlog.heldBytes } }

  // MARK: Control

  /// To its process group. SIGKILL returns when the pid is gone.
  func signal(_ number: Int32) {
    let child = state.withLock { state in
      // Once it is reaped, the number may be another's.
      if state.child != nil { kill(-pid, number) }
      return state.child
    }
    guard number == SIGKILL, let child else { return }
    if (try? ready([(child.process.descriptor.raw, POLLIN)], within: .seconds(5))) == [true] { reap() }
    withExtendedLifetime(child) {}
  }

  func reap() {
    state.withLock { state in
      if state.child.take() != nil { (state.exit, state.input) = (Spawned.reap(pid), nil) }
    }
  }

  func resize(_ request: JSON) throws {
    guard let size = try Self.size(request) else { return }
    let terminal = try input(isTerminal: true)
    withExtendedLifetime(terminal) { _ = cagent_resize(terminal.descriptor.raw, size.columns, size.rows) }
  }

  /// Waits while the command does not read.
  func write(_ message: JSON) throws {
    let channel = message["pty"] == nil ? "stdin" : "pty"
    guard let bytes = try message.field(channel, { $0.stringValue.flatMap(Self.decode) }, accepted: "Base64") else {
      throw Failure("input has neither stdin nor pty")
    }
    try writing.withLock { _ in
      let stream = try input(isTerminal: channel == "pty")
      var rest = bytes[...]
      while !rest.isEmpty {
        let count = rest.withUnsafeBytes { Glibc.write(stream.descriptor.raw, $0.baseAddress, $0.count) }
        rest = rest.dropFirst(max(0, count))
        guard count < 0 else { continue }
        // A child that it has left may hold the pipe without reading.
        guard errno == EAGAIN, let child = state.withLock({ $0.child }),
          try !ready([(child.process.descriptor.raw, POLLIN), (stream.descriptor.raw, POLLOUT)], within: nil)[0]
        else { throw Failure(.failedPrecondition, "process \(pid) has closed its input") }
        withExtendedLifetime((child, stream)) {}
      }
    }
  }

  /// Protobuf's JSON allows both alphabets.
  private static func decode(_ text: String) -> [UInt8]? {
    (try? Base64.decode(text)) ?? (try? Base64.decode(text, .url))
  }

  func closeInput() throws {
    guard !hasTerminal else { throw Failure("process \(pid) has a terminal; accepted: Ctrl+D (0x04) as input") }
    state.withLock { $0.input = nil }
  }

  private func input(isTerminal: Bool) throws -> Stream {
    guard isTerminal == hasTerminal else {
      throw Failure("process \(pid) has \(hasTerminal ? "a terminal; accepted: pty" : "no terminal; accepted: stdin")")
    }
    guard let stream = state.withLock({ $0.input }) else {
      throw Failure(.failedPrecondition, "stdin of process \(pid) is closed, or was not asked for at its start")
    }
    return stream
  }
}
