import Glibc
import JSON
import Synchronization
import System

/// The start command of a template, and the wait for its ready command.
final class Startup: Sendable {
  private struct State {
    var start: Script?
    var isStopped = false
    var failure: String?
  }

  private static let readyTime = Duration.seconds(600)
  private static let pauseMax = Duration.seconds(1)

  /// `start` and `ready`.
  let commands: JSON
  private let state = Mutex(State())
  /// Raised when it is ready or has failed.
  private let over: Signal

  /// - Parameter run: starts a command, and logs its output if asked to.
  init(_ commands: JSON, run: @escaping @Sendable (String, _ isLogged: Bool) throws -> Script) throws {
    self.commands = commands
    over = try Signal()
    try Thread.start(name: "startup") {
      do { try self.begin(run) } catch { self.state.withLock { $0.failure = "\(error)" } }
      self.over.raise()
    }
  }

  func stop() {
    state.withLock { state in
      state.isStopped = true
      state.start?.stop()
    }
  }

  func progress(within time: Duration) throws -> JSON {
    let isOver = try ready([(over.descriptor.raw, POLLIN)], within: time)[0]
    return JSON.null.with(["isOver": .bool(isOver), "failure": state.withLock { $0.failure }.map(JSON.string)])
  }

  private func begin(_ run: (String, Bool) throws -> Script) throws {
    let start = try commands["start"]?.stringValue.map { try run($0, true) }
    state.withLock { state in
      state.start = start
      if state.isStopped { start?.stop() }
    }
    guard let ready = commands["ready"]?.stringValue else { return }
    let deadline = SuspendingClock.now + Self.readyTime
    var (pause, output) = (Duration.milliseconds(50), "")
    while .now < deadline, !state.withLock({ $0.isStopped }) {
      let probe = try run(ready, false)
      defer { probe.stop() }
      var status: Int32?
      while status == nil, .now < deadline {
        status = try probe.status(within: Self.pauseMax)
        if let start, let code = try start.status(within: .zero), code != 0 {
          throw Failure("the start command has exited with status \(code): \(start.takeOutput().suffix(1000).text)")
        }
      }
      if status == 0 { return }
      output = probe.takeOutput().suffix(1000).text
      // The shell has not found the program, and will not the next time.
      if status == 127 { throw Failure("the ready command cannot run: \(output)") }
      usleep(UInt32(pause / .microseconds(1)))
      pause = min(pause * 1.3, Self.pauseMax)
    }
    throw Failure("the ready command has not succeeded in 10 minutes: \(output)")
  }
}
