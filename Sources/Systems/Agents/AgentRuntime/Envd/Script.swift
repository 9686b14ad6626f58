import Glibc
import JSON
import Synchronization
import System

/// A shell command of a template, whose output and exit status a thread collects.
final class Script: Sendable {
  private struct State {
    var output: [UInt8] = []
    var status: Int32?
  }

  private static let outputBytesMax = 256 << 10

  private let state = Mutex(State())
  private let cancel: Signal
  /// Raised at its end.
  private let ended: Signal

  /// - Parameters:
  ///   - isLogin: it reads the profile first, in bash if the sandbox has it.
  ///   - onOutput: gets what it prints as well.
  init(
    _ text: String, isLogin: Bool = true, as account: Account, in directory: String?, environment: [String: String],
    onOutput: @escaping @Sendable ([UInt8]) -> Void = { _ in }
  ) throws {
    cancel = try Signal()
    ended = try Signal()
    var environment = environment.merging(account.variables) { $1 }
    let words =
      isLogin ? [Files.exists("/bin/bash") ? "/bin/bash" : "/bin/sh", "-l", "-c", text] : ["/bin/sh", "-c", text]
    Preparation.keepPath(of: &environment, for: words)
    let folder = try account.resolve(directory ?? "")
    try Thread.start(name: "script") { [environment] in
      var status: Int32 = 126
      do {
        let child = try Child(words, in: folder, environment: environment, as: account)
        child.send([], isLast: true)
        status = try self.collect(child, onOutput)
      } catch { self.add(Array("\(error)\n".utf8)) }
      self.state.withLock { [status] in $0.status = status }
      self.ended.raise()
    }
  }

  private func collect(_ child: Child, _ onOutput: ([UInt8]) -> Void) throws -> Int32 {
    while true {
      switch try child.next(unless: cancel) {
      case .exit(let status): return status
      case .output(let bytes, _):
        add(bytes)
        onOutput(bytes)
      }
    }
  }

  private func add(_ bytes: [UInt8]) {
    state.withLock { state in
      state.output += bytes
      if state.output.count > 2 * Self.outputBytesMax { state.output = state.output.suffix(Self.outputBytesMax) }
    }
  }

  /// Kills its process group.
  func stop() { cancel.raise() }

  /// - Returns: `nil` if it has not ended by then.
  func status(within time: Duration) throws -> Int32? {
    _ = try ready([(ended.descriptor.raw, POLLIN)], within: time)
    return state.withLock { $0.status }
  }

  /// What it has printed since the last call.
  func takeOutput() -> [UInt8] { state.withLock { exchange(&$0.output, with: []) } }
}
