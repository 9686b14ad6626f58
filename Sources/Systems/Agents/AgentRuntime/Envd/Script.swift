import Glibc
import JSON
import Synchronization
import System

/// A running shell command of an E2B template. A thread collects its output and its exit status.
final class Script: Sendable {
  private struct State {
    var output: [UInt8] = []
    var status: Int32?
  }

  private static let outputBytesMax = 256 << 10
  /// The exit status for a command that could not be started, as in a shell.
  private static let cannotRunStatus: Int32 = 126

  private let state = Mutex(State())
  private let cancel: Signal
  /// This signal is raised when the command has ended.
  private let ended: Signal

  /// Starts the command.
  ///
  /// - Parameters:
  ///   - isLogin: Whether it runs in a login shell, which reads the profile first and is bash if the sandbox has that.
  ///   - onOutput: Receives the output too, as it arrives.
  init(
    _ text: String, isLogin: Bool = true, as account: Account, in directory: String?, environment: [String: String],
    onOutput: @escaping @Sendable ([UInt8]) -> Void = { _ in }
  ) throws {
    cancel = try Signal()
    ended = try Signal()
    var environment = environment.merging(account.variables) { $1 }
    let shell = isLogin && Files.exists("/bin/bash") ? "/bin/bash" : "/bin/sh"
    let arguments = isLogin ? [shell, "-l", "-c", text] : [shell, "-c", text]
    Preparation.keepPath(of: &environment, for: arguments)
    let folder = try account.resolve(directory ?? "")
    try Thread.start(name: "script") { [environment] in
      var status = Self.cannotRunStatus
      do {
        let child = try Child(arguments, in: folder, environment: environment, as: account)
        child.send([], isLast: true)
        status = try self.collect(child, onOutput)
      } catch { self.appendOutput(Array("\(error)\n".utf8)) }
      self.state.withLock { [status] in $0.status = status }
      self.ended.raise()
    }
  }

  /// Reads the output until the child exits, and returns its exit status.
  private func collect(_ child: Child, _ onOutput: ([UInt8]) -> Void) throws -> Int32 {
    while true {
      switch try child.next(unless: cancel) {
      case .exit(let status): return status
      case .output(let bytes, _):
        appendOutput(bytes)
        onOutput(bytes)
      }
    }
  }

  /// Keeps the bytes for ``takeOutput()``. The oldest are dropped if nobody takes them.
  private func appendOutput(_ bytes: [UInt8]) {
    state.withLock { state in
      state.output += bytes
      if state.output.count > 2 * Self.outputBytesMax { state.output = state.output.suffix(Self.outputBytesMax) }
    }
  }

  /// Kills the command's process group.
  func stop() { cancel.raise() }

  /// Waits for the exit status, and returns `nil` if the command has not ended within that time.
  func status(within time: Duration) throws -> Int32? {
    _ = try ready([(ended.descriptor.raw, POLLIN)], within: time)
    return state.withLock { $0.status }
  }

  /// Returns what the command has printed since the last call.
  func takeOutput() -> [UInt8] { state.withLock { exchange(&$0.output, with: []) } }
}
