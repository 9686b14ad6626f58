import Glibc
import JSON
import JSONRPC
import Synchronization
import System

/// A command of `terminal/create`. A thread reads its output, so that it also runs between turns.
final class ACPTerminal: Sendable {
  private struct State {
    var output: [UInt8] = []
    var isTruncated = false
    /// The end of what the record does not have yet.
    var unseen = ""
    var isKilled = false
    var exit: JSON?
  }

  private static let outputBytesMax: Int64 = 1 << 20

  private let pid: pid_t
  private let state = Mutex(State())

  /// Raises the agent's `work` when there is output, and at its end.
  init(_ request: JSON, in workspace: String, of agent: Agent) throws {
    let (command, arguments) = (request["command"].text, request["args"].words)
    guard !command.isEmpty, arguments.count == request["args"].items.count else {
      throw RPCError(.invalidParameters, "command must be a string that is not empty, and args a list of strings")
    }
    var environment = agent.configuration.environment.merging(["WORKSPACE": workspace]) { $1 }
    for variable in request["env"].items { environment[variable["name"].text] = variable["value"].text }
    // Many programs send a whole command line, since editors hand it to a shell.
    let isLine = arguments.isEmpty && command.contains(where: " \t\n;|&<>$".contains) && !Files.exists(command)
    let child = try Child(
      isLine ? ["sh", "-c", command] : [command] + arguments, in: request["cwd"]?.stringValue ?? workspace,
      environment: environment)
    child.send([], isLast: true)
    pid = child.pid
    let limit = min(max(0, request["outputByteLimit"]?.integerValue ?? .max), Self.outputBytesMax)
    try follow(child, keeping: Int(limit), news: agent.work)
  }

  private func follow(_ child: sending Child, keeping limit: Int, news: Signal) throws {
    try Thread.start(name: "terminal") { [self] in
      var decoders = [TextDecoder(), TextDecoder()]
      // A failure to read ends the command, and is told as its end.
      while case .output(let bytes, let isErrors) = try? child.next() {
        let text = decoders[isErrors ? 1 : 0].add(bytes)
        state.withLock { state in
          state.unseen = (state.unseen + text).utf8.suffix(Tool.resultBytesMax).text
          state.output += text.utf8
          guard state.output.count > limit else { return }
          state.output = Array(state.output.suffix(limit).drop { $0 & 0xc0 == 0x80 })
          state.isTruncated = true
        }
        news.raise()
      }
      var status = 128 + SIGKILL
      if case .exit(let found) = try? child.next() { status = found }
      state.withLock {
        $0.exit =
          $0.isKilled && status == 128 + SIGKILL
          ? ["exitCode": .null, "signal": "SIGKILL"] : ["exitCode": .integer(Int64(status)), "signal": .null]
      }
      news.raise()
    }
  }

  /// The result of `terminal/wait_for_exit`, once there is one.
  var exit: JSON? { state.withLock { $0.exit } }

  /// The result of `terminal/output`.
  var output: JSON {
    state.withLock {
      JSON.null.with(["output": .string($0.output.text), "truncated": .bool($0.isTruncated), "exitStatus": $0.exit])
    }
  }

  func takeUnseen() -> String { state.withLock { exchange(&$0.unseen, with: "") } }

  func kill() {
    state.withLock { state in
      guard state.exit == nil else { return }
      state.isKilled = true
      Glibc.kill(-pid, SIGKILL)
    }
  }
}
