import GRPC
import GuestProtocol
import Hypervisors
import JSON
import Linux
import Node
import System

/// The processes in a guest. The node keeps their table, and takes from the guest only how those that it started have
/// ended: a guest can neither invent work nor hold up those who ask about it.
extension Machine {
  static let patience = GRPCCallOptions(timeout: Channel.patience)

  func running() throws(NodeError) -> Up {
    if let up, record.state == .running { return up }
    let (state, remedy) =
      record.state == .paused
      ? ("paused", "resume") : record.state == .hibernated ? ("hibernated", "wake") : ("not running", "start")
    throw .unavailable(
      feature: "machine \(record.name)",
      reason: "it is \(state)" + (record.isCell ? "" : "; use aether machine \(remedy)"))
  }

  private func ask<Value: Sendable>(_ call: (Wire.GuestClient) async throws -> Value) async throws(NodeError) -> Value {
    if record.isForeign {
      throw .unavailable(
        feature: "the guest's daemon", reason: "the machine boots a kernel of its own; use its console")
    }
    let calls = try running().calls
    do { return try await call(calls) } catch let error as NodeError { throw error } catch {
      throw .unavailable(feature: "the guest", reason: "\(error)".utf8.printable(300))
    }
  }

  func command(_ call: (Wire.GuestClient) async throws -> Wire.Report) async throws(NodeError) {
    let report = try await ask(call)
    if let failure = report.failure { throw failure.error }
    take(report)
  }

  /// The backup of a volume freezes the machine for as long as its client reads, and a guest that does not answer is
  /// killed.
  func waitForBackup() async {
    guard !record.isCell, (try? sharesFiles) == true else { return }
    while await node.isFrozen(cell: id), (try? await Task.sleep(for: .milliseconds(200))) != nil {}
  }

  /// For what a deletion waits for: a guest that does not do it is ended.
  func demand(_ body: () async throws -> Void) async throws(NodeError) {
    await waitForBackup()
    let jail = try running().jail
    do { try await body() } catch {
      if record.state == .running, !Task.isCancelled { lose(jail, "the guest did not stop its workload: \(error)") }
      throw NodeError(error, step: "guest")
    }
  }

  /// Follows the guest's reports for as long as the machine is up.
  func watch() {
    forwardIdentity()
    guard let up, watching == nil, !record.isForeign else { return }
    watching = Task {
      // The request that has woken it needs the guest's processor first.
      if record.isSandbox, (try? await Task.sleep(for: .seconds(2))) == nil { return }
      repeat {
        // Whoever lets it run again calls this again. After a cancellation, `watching` may be another task.
        guard record.state == .running else {
          if !Task.isCancelled { watching = nil }
          return
        }
        // A broken connection is made again, and begins with a full report.
        let reports = try? await up.calls.watch(.init())
        while let report = try? await reports?.next() {
          if report.failure != nil { return lose(up.jail, "the guest has powered off or rebooted") }
          take(report)
          // Bounds what a guest can make the node do.
          try? await Task.sleep(for: .milliseconds(1))
        }
      } while (try? await Task.sleep(for: .milliseconds(200))) != nil
    }
  }

  private func take(_ report: Wire.Report) {
    for reported in report.processes.prefix(NodeRuntime.cellProcessesMax) {
      guard var process = record.processes[reported.id], reported.run == "\(process.startedAt)",
        process.report?.exit == nil
      else { continue }
      let isNews =
        process.report == nil || reported.exit != nil
        || (process.report?.droppedBytes == 0 && reported.droppedBytes > 0)
      // Rebuilt, to leave out fields that this version does not know.
      process.report = .init(
        pid: reported.pid, exit: reported.exit.map { .init($0.exitReason) },
        droppedBytes: max(reported.droppedBytes, process.report?.droppedBytes ?? 0))
      if reported.exit != nil { process.endedAt = wallTime() }
      record.processes[reported.id] = process
      guard isNews else { continue }
      note { _ in }
      if record.isCell {
        node.publish(.process(cell: process.cell(of: id), process: reported.id, process.state), role: role)
      }
    }
  }

  private func container(of process: String) -> String { record.processes[process]?.container ?? "" }

  func status(process: String) throws(NodeError) -> ProcessStatus {
    guard let status = record.processes[process]?.status else { throw .noSuchProcess(process) }
    return status
  }

  @discardableResult
  public func start(_ configuration: ProcessConfiguration, in container: String = "") async throws(NodeError)
    -> ProcessStatus
  {
    let (earlier, now) = (record.processes[configuration.id], wallTime())
    if earlier?.state.pid != nil { throw .processExists(configuration.id) }
    var process = withWorkloadSocket(configuration)
    process.labels[InGuest.run] = "\(now)"
    // Whether an interrupted start has reached the guest is not known.
    if earlier?.state == .starting {
      _ = try await ask {
        try await $0.stopProcess(
          .init(process: process.id, graceMilliseconds: 0, container: container), options: Self.patience)
      }
    }
    note {
      $0.processes[process.id] = Wire.Process(configuration: process.json.bytes(), startedAt: now, container: container)
    }
    let report = try await ask { try await $0.startProcess(.init(process, in: container), options: Self.patience) }
    take(report)
    guard record.processes[process.id]?.report != nil else {
      note { $0.processes[process.id] = nil }
      throw report.failure?.error ?? .supervisor("the guest did not start the process")
    }
    return try status(process: process.id)
  }

  @discardableResult
  public func stop(process: String, signal: PosixSignal? = nil, grace: Duration? = nil) async throws(NodeError)
    -> ProcessState
  {
    let known = try status(process: process)
    guard known.state.pid != nil else { return known.state }
    let request = Wire.StopRequest(
      process: process, signal: signal?.rawValue, graceMilliseconds: grace.map { Int64($0 / .milliseconds(1)) },
      container: container(of: process))
    let options = GRPCCallOptions(timeout: (grace ?? known.configuration.stopGracePeriod) + Machine.stopGrace)
    try await demand {
      try await command { try await $0.stopProcess(request, options: options) }
      if record.processes[process]?.state == known.state { throw NodeError.stillRunning(process) }
    }
    return try status(process: process).state
  }

  public func remove(process: String) async throws(NodeError) {
    guard try status(process: process).state.pid == nil else { throw .stillRunning(process) }
    let target = Wire.Target(process: process, container: container(of: process))
    try await demand { _ = try await ask { try await $0.removeProcess(target, options: Self.patience) } }
    let cell = record.processes[process]?.cell(of: id) ?? id
    note { $0.processes[process] = nil }
    usage[process] = nil
    if record.isCell { node.publish(.processRemoved(cell: cell, process: process), role: role) }
  }

  func signal(process: String, _ signal: PosixSignal) async throws(NodeError) {
    let request = Wire.StopRequest(process: process, signal: signal.rawValue, container: container(of: process))
    try await demand { try await command { try await $0.signalProcess(request, options: Self.patience) } }
  }

  func replaceFiles(_ files: [SecretFiles], in container: String) async throws(NodeError) {
    let request = Wire.Secrets(secrets: files.map(Wire.Secret.init), container: container)
    try await demand { try await command { try await $0.replaceFiles(request, options: Self.patience) } }
  }

  /// Gives the secrets and configs that it has booted with other contents.
  public func replaceFiles(_ files: [SecretFiles], labels: [String: String]) async throws {
    try await replaceFiles(files, in: "")
    try change { $0.labels.merge(labels) { $1 } }
  }

  func setCellPaused(_ isPaused: Bool, in container: String) async throws(NodeError) {
    try await demand {
      try await command {
        try await $0.changeCell(.init(isPaused: isPaused, container: container), options: Self.patience)
      }
    }
    note { if container.isEmpty { $0.isCellPaused = isPaused } else { $0.containers[container]?.isPaused = isPaused } }
  }

  func applyLimits() async throws {
    let change = Wire.CellChange(configuration: try layout.guestCell.configuration)
    try await command { try await $0.changeCell(change, options: Self.patience) }
  }

  /// The previous reading; the next one is asked for.
  func stats(process: String, in container: String = "") throws(NodeError) -> NodeStats {
    let (target, key) = (Wire.Target(process: process, container: container), process.isEmpty ? container : process)
    if measuring.insert(key).inserted {
      Task {
        let reading = try? await ask { try await $0.measure(target, options: Self.patience) }
        usage[key] = reading.map { reading in
          var stats = NodeStats()
          (stats.cpuNanoseconds, stats.memoryBytes, stats.tasks) = (
            reading.cpuNanoseconds & (1 << 60 - 1), min(reading.memoryBytes, UInt64(record.memoryBytes)),
            min(reading.tasks, 1 << 22)
          )
          return stats
        }
        measuring.remove(key)
      }
    }
    guard let stats = usage[key] else { throw .notRunning(process) }
    return stats
  }

  // MARK: Streams

  public func exec(_ configuration: ProcessConfiguration, in container: String = "") async throws(NodeError)
    -> GuestSession
  {
    if record.containers[container]?.isPaused ?? record.isCellPaused { throw .paused(id) }
    try requireSpace()
    let process = withWorkloadSocket(configuration)
    return try await ask { try await GuestSession(.start(.init(process, in: container)), $0) }
  }

  /// A connection to the API of the guest's daemon, as its administrator.
  public func connectAPI() async throws(NodeError) -> GuestSession {
    try await ask { try await GuestSession(.api(.init()), $0) }
  }

  /// The same for its gRPC services.
  public func guestClient() async throws(NodeError) -> GRPCClient {
    let asked = try running()
    if !asked.hasDaemon {
      _ = try await ask { try await $0.startDaemon(.init()) }
      if up?.jail === asked.jail { up?.hasDaemon = true }
    }
    return asked.client
  }

  public func readLog(process: String, in container: String = "", _ query: LogQuery) async throws(NodeError)
    -> any LogSource
  {
    try requireSpace()
    return try await ask { try await GuestLog(process, in: container, query, $0) }
  }

  public func attachConsole() throws(NodeError) -> some CommandSession {
    _ = try running()
    return try ConsoleSession(node, jail: id)
  }

  /// What the console showed when the machine last went down; `nil` if it never has.
  public func readPreviousConsole(_ query: LogQuery) -> (any LogSource)? {
    Files.exists(folder.console) ? LastLines(folder.console, query) : nil
  }

  public func readConsole(_ query: LogQuery) throws(NodeError) -> any LogSource {
    up == nil ? LastLines(folder.console, query) : try node.readLog(cell: id, process: Jail.hypervisor, query)
  }
}

extension Wire.Secret {
  init(_ mount: SecretFiles) {
    self.init(target: mount.target, files: Dictionary(uniqueKeysWithValues: mount.files.map { ($0, $1) }))
    single = mount.single.map { [$0.permissions, $0.user, $0.group] } ?? []
  }
}
