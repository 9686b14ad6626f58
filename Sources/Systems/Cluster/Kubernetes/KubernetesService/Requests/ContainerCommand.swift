import KubernetesClient
import Linux
import Node

/// A command in a container, as the routes of `exec` know commands. Kubernetes can send it no signals: closing the
/// connection is all that can be done, which ends its input and output.
actor ContainerCommand: CommandSession {
  private let command: PodCommand
  private var ending = Ending()

  init(_ command: PodCommand) { self.command = command }

  func read() async -> ExecSession.Output? {
    guard ending.reason == nil else { return nil }
    do {
      switch try await command.next() {
      case .output(let bytes): return .output(bytes)
      case .errors(let bytes): return .errors(bytes)
      case .exited(let code): ending.set(.code(code))
      case nil: ending.set(.cellLost)
      }
      return nil
    } catch {
      guard ending.reason == nil else { return nil }
      let isLost = (error as? KubernetesError)?.reason ?? "Unreachable" == "Unreachable"
      ending.set(isLost ? .cellLost : .startFailed(step: "execute", message: "\(error)"))
      return .errors(Array("aether: \(error)\n".utf8))
    }
  }

  func write(_ bytes: [UInt8]) async throws(NodeError) {
    do { try await command.write(bytes) } catch { throw .notRunning("the command") }
  }

  func closeInput() async { await command.endOutput() }

  func resize(_ size: ProcessConfiguration.Terminal) async throws(NodeError) {
    do { try await command.resize(columns: size.columns, rows: size.rows) } catch { throw .notRunning("the command") }
  }

  func signal(_ signal: PosixSignal) throws(NodeError) {
    guard ending.reason == nil, signal.ends else { throw .notRunning("the command") }
    ending.set(.signal(signal.rawValue))
    command.close()
  }

  func kill() throws(NodeError) { try signal(.kill) }
  func waitForExit() async -> ExitReason { await withCheckedContinuation { ending.wait($0) } }
}

/// How a command has ended, and who waits for that. The first reason counts.
struct Ending {
  private(set) var reason: ExitReason?
  private var waiting: [CheckedContinuation<ExitReason, Never>] = []

  mutating func set(_ new: ExitReason) {
    guard reason == nil else { return }
    reason = new
    for continuation in exchange(&waiting, with: []) { continuation.resume(returning: new) }
  }

  mutating func wait(_ continuation: CheckedContinuation<ExitReason, Never>) {
    if let reason { continuation.resume(returning: reason) } else { waiting.append(continuation) }
  }
}

extension PosixSignal {
  var ends: Bool { [.hangUp, .interrupt, .quit, .kill, .terminate].contains(self) }
}
