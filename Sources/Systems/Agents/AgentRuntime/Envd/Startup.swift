import Glibc
import JSON
import Synchronization
import System

/// Runs the start command of an E2B template, and repeats its ready command until that succeeds.
final class Startup: Sendable {
  /// The command lines of a template.
  struct Commands: Equatable {
    var start: String?
    var ready: String?
  }

  private struct State {
    var start: Script?
    var isStopped = false
    var failure: String?
  }

  private static let readyTimeout = Duration.seconds(600)
  private static let pauseMax = Duration.seconds(1)
  /// How much of a command's last output goes into an error message.
  private static let quotedBytesMax = 1000
  /// The exit status of a shell that has not found the program.
  private static let notFoundStatus: Int32 = 127

  let commands: Commands
  private let state = Mutex(State())
  /// This signal is raised when the ready command has succeeded or the startup has failed.
  private let finished: Signal

  /// Begins the startup on a thread of its own.
  ///
  /// - Parameter run: Starts a command, and logs its output if asked to.
  init(_ commands: Commands, run: @escaping @Sendable (String, _ isLogged: Bool) throws -> Script) throws {
    self.commands = commands
    finished = try Signal()
    try Thread.start(name: "startup") {
      do { try self.startAndWaitUntilReady(run) } catch { self.state.withLock { $0.failure = "\(error)" } }
      self.finished.raise()
    }
  }

  /// Kills the start command, and stops repeating the ready command.
  func stop() {
    state.withLock { state in
      state.isStopped = true
      state.start?.stop()
    }
  }

  /// Waits up to `time` for the startup to finish, and returns the answer to `GET /startup`.
  func progress(within time: Duration) throws -> JSON {
    let isOver = try ready([(finished.descriptor.raw, POLLIN)], within: time)[0]
    return JSON.null.with(["isOver": .bool(isOver), "failure": state.withLock { $0.failure }.map(JSON.string)])
  }

  private func startAndWaitUntilReady(_ run: (String, Bool) throws -> Script) throws {
    let start = try commands.start.map { try run($0, true) }
    state.withLock { state in
      state.start = start
      if state.isStopped { start?.stop() }
    }
    guard let ready = commands.ready else { return }
    let deadline = SuspendingClock.now + Self.readyTimeout
    var pause = Duration.milliseconds(50)
    var output = ""
    while .now < deadline, !state.withLock({ $0.isStopped }) {
      let probe = try run(ready, false)
      defer { probe.stop() }
      var status: Int32?
      while status == nil, .now < deadline {
        status = try probe.status(within: Self.pauseMax)
        if let start, let code = try start.status(within: .zero), code != 0 {
          let startOutput = start.takeOutput().suffix(Self.quotedBytesMax).text
          throw Failure("the start command has exited with status \(code): \(startOutput)")
        }
      }
      if status == 0 { return }
      output = probe.takeOutput().suffix(Self.quotedBytesMax).text
      // Another attempt would not find the program either.
      if status == Self.notFoundStatus { throw Failure("the ready command cannot run: \(output)") }
      usleep(UInt32(pause / .microseconds(1)))
      pause = min(pause * 1.3, Self.pauseMax)
    }
    throw Failure("the ready command has not succeeded in 10 minutes: \(output)")
  }
}
