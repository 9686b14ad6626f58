import CommonSchema
import ContainersSchema
import Gateway
import JSON
import KubernetesClient
import Linux
import Model
import Node
import Store

/// The command of `aether run`: a process that runs once, for as long as its client is there.
///
/// Kubernetes attaches only to what runs already, and what was written before would be missing. So the output comes from the
/// log, except with a terminal.
actor AttachedRun: CommandSession {
  private let process: Typed<V1.Process>
  private let client: KubernetesClient
  private let store: ResourceStore
  private let terminal: ProcessConfiguration.Terminal?
  private let hasInput: Bool
  private var start: Task<(command: PodCommand?, log: ContainerLog?), any Error>?
  private var ending = Ending()

  init(
    _ process: Typed<V1.Process>, terminal: ProcessConfiguration.Terminal?, hasInput: Bool, _ client: KubernetesClient,
    _ gateway: Gateway
  ) async throws {
    var process = process
    process.spec.restart = .init(policy: .never)
    process.spec[.tty] = terminal.map { _ in true }
    process.metadata.finalizers = [KindDefinition.nodeFinalizer]
    if hasInput { process.metadata.annotations[Workload.Container.inputAnnotation] = "attached" }
    let quota = gateway.storeQuota(of: process.metadata.owner)
    let created = try await gateway.store.transaction([.create(process.untyped)], within: quota).first?.resource
    self.process = created.map(Typed.init(expecting:)) ?? process
    (self.terminal, self.hasInput, self.client, store) = (terminal, hasInput, client, gateway.store)
  }

  private func streams() async throws -> (command: PodCommand?, log: ContainerLog?) {
    let task = start ?? Task { try await open() }
    start = task
    return try await task.value
  }

  private func open() async throws -> (command: PodCommand?, log: ContainerLog?) {
    let started = try await waitForProcess {
      $0.status.startedAt != nil || $0.phase == "Failed"
        || ($0.phase == "Pending" && !["", "Unschedulable", "Unavailable"].contains($0.status.reason ?? ""))
    }
    guard let started, started.status.startedAt != nil else {
      throw APIError(.failedPrecondition, started?.status.message ?? "the process was deleted")
    }
    let address = try ContainerAddress(started, client)
    var command: PodCommand?
    if hasInput || terminal != nil {
      // Fails if it has ended already, and then the log has its output.
      command = try? await client.attach(
        pod: address.pod, container: address.container, hasInput: hasInput, hasTerminal: terminal != nil)
      if command == nil, try await store.find(process.key)?.phase == "Running", hasInput {
        command = try await client.attach(
          pod: address.pod, container: address.container, hasInput: true, hasTerminal: terminal != nil)
      }
    }
    if let command, let terminal {
      try? await command.resize(columns: terminal.columns, rows: terminal.rows)
      return (command, nil)
    }
    // Unread output would stop the container.
    if let command { Task { while try await command.read() != nil {} } }
    let log = ContainerLog(of: started.untyped, LogQuery(follow: true), client, store)
    Task {
      // If that fails, so does the next request for the log.
      _ = try? await untilEnded()
      await log.finish()
    }
    return (command, log)
  }

  /// Returns the process when it meets a condition, or `nil` if it is deleted first.
  private func waitForProcess(until isDone: @Sendable (Typed<V1.Process>) -> Bool) async throws -> Typed<V1.Process>? {
    let found = try await store.wait(for: process.untyped) { isDone(Typed(expecting: $0)) }
    return found.map(Typed.init(expecting:))
  }

  private func untilEnded() async throws -> Typed<V1.Process>? {
    try await waitForProcess { $0.phase == "Completed" || $0.phase == "Failed" }
  }

  func read() async -> ExecSession.Output? {
    guard ending.reason == nil else { return nil }
    do {
      let (command, log) = try await streams()
      if let lines = try await log?.next() {
        return .output(lines.flatMap { $0.isPartial ? $0.bytes : $0.bytes + [0x0A] })
      }
      // The status tells how it has ended, also if the attachment breaks with that.
      if log == nil, let piece = try? await command?.read() { return .output(piece) }
      let ended = try await untilEnded()
      command?.close()
      guard let code = ended?.status.exitCode else {
        ending.set(ended?.status.reason == "OOMKilled" ? .signal(9) : .code(125))
        return .errors(Array("aether: \(ended?.status.message ?? "the process was deleted")\n".utf8))
      }
      ending.set(.code(Int32(clamping: code)))
      return nil
    } catch {
      guard ending.reason == nil, !Task.isCancelled else { return nil }
      await end(.startFailed(step: "start", message: "\(error)"))
      return .errors(Array("aether: \((error as? APIError)?.message ?? "\(error)")\n".utf8))
    }
  }

  /// Waits for the start.
  private func attached() async throws(NodeError) -> PodCommand {
    guard let command = try? await streams().command else { throw .notRunning(process.metadata.name) }
    return command
  }

  func write(_ bytes: [UInt8]) async throws(NodeError) {
    let command = try await attached()
    do { try await command.write(bytes) } catch { throw .notRunning(process.metadata.name) }
  }

  func closeInput() async { if hasInput { await (try? attached())?.endOutput() } }

  func resize(_ size: ProcessConfiguration.Terminal) async throws(NodeError) {
    let command = try await attached()
    do { try await command.resize(columns: size.columns, rows: size.rows) } catch {
      throw .notRunning(process.metadata.name)
    }
  }

  /// Each of those that end a program becomes the deletion of its pod, and so SIGTERM.
  func signal(_ signal: PosixSignal) async throws(NodeError) {
    guard ending.reason == nil, signal.ends else { throw .notRunning(process.metadata.name) }
    await end(.signal(signal.rawValue))
  }

  func kill() async throws(NodeError) { try await signal(.kill) }
  func waitForExit() async -> ExitReason { await withCheckedContinuation { ending.wait($0) } }

  private func end(_ reason: ExitReason) async {
    ending.set(reason)
    start?.cancel()
    // Fails when it has been deleted with its cell.
    _ = try? await store.delete(process.key, uid: process.metadata.uid)
    await (try? start?.value)?.command?.close()
  }
}
