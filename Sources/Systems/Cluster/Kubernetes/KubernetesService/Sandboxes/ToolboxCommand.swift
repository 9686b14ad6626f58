import KubernetesClient
import Linux
import Model
import Node
import NodeAPI

/// A command in a pod that has the ``Toolbox``, which adds what Kubernetes' exec lacks: a directory, variables and signals.
actor ToolboxCommand: CommandSession {
  private let address: ContainerAddress
  private let command: ContainerCommand
  /// `nil` once it is known to have ended.
  private var pid: Int32?
  /// What has come with the line that has the pid.
  private var early: [ExecSession.Output] = []

  init(_ process: ProcessConfiguration, in address: ContainerAddress) async throws(APIError) {
    guard process.userName == nil else { throw .notOnKubernetes("user", "commands run as the container's") }
    let variables = process.environment.map { "\($0)=\($1)" }.sorted()
    let directory = process.inherited.contains(.directory) ? "." : process.directory
    let words = [Sandbox.runtime, "run", directory] + variables + ["--"] + process.arguments
    self.address = address
    command = ContainerCommand(try await address.exec(words, hasInput: true, hasTerminal: process.terminal != nil))
    // Fails when the command has ended already.
    if let size = process.terminal { try? await command.resize(size) }
    var line: [UInt8] = []
    while !line.contains(10), line.count < 16, early.count < 16, let output = await command.read() {
      if case .output(let bytes) = output { line += bytes } else { early.append(output) }
    }
    pid = Int32(String(decoding: line.prefix { $0 > 32 }, as: UTF8.self)).flatMap { $0 > 1 ? $0 : nil }
    let rest = pid == nil ? line : Array(line.drop { $0 != 10 }.dropFirst())
    if !rest.isEmpty { early.append(.output(rest)) }
  }

  func read() async -> ExecSession.Output? {
    if !early.isEmpty { return early.removeFirst() }
    if let output = await command.read() { return output }
    // One whose connection has broken may still run.
    if case .code = await command.waitForExit() { pid = nil }
    return nil
  }

  func write(_ bytes: [UInt8]) async throws(NodeError) { try await command.write(bytes) }
  func closeInput() async { await command.closeInput() }
  func resize(_ size: ProcessConfiguration.Terminal) async throws(NodeError) { try await command.resize(size) }
  func waitForExit() async -> ExitReason { await command.waitForExit() }

  func signal(_ signal: PosixSignal) async throws(NodeError) {
    guard let pid, await send(signal, to: pid) else { return try await command.signal(signal) }
  }

  func kill() async throws(NodeError) {
    if let pid = pid.take() { _ = await send(.kill, to: -pid) }
    try await command.kill()
  }

  /// - Returns: false if the pod cannot be reached; closing the connection is all that is left then.
  private func send(_ signal: PosixSignal, to pid: Int32) async -> Bool {
    let words = [Sandbox.runtime, "signal", "\(signal.rawValue)", "\(pid)"]
    // In a task of its own: commands are ended when their client has been cancelled.
    let sending = Task { [address] in _ = try await address.exec(words, hasInput: false).read() }
    return (try? await sending.value) != nil
  }
}
