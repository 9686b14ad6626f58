import Dialer
import GRPC
import Glibc
import GuestProtocol
import Hypervisors
import Linux
import Logging
import Node
import System

/// One virtual machine: its folder, and while it is up its jail and the connection to its guest.
///
/// The record is written so that a daemon can be killed at any point: it says `running` only while the next daemon can
/// go on with the hypervisor, and `hibernated` only while the saved memory fits the disk.
public actor Machine {
  /// What exists while the hypervisor runs.
  struct Up: Sendable {
    let jail: Jail
    let control: GuestControl
    let processors: Processors
    var client: GRPCClient
    /// The guest's whole daemon is known to run.
    var hasDaemon = false
    /// The guest is paused, because the node has no space for its writes.
    var isWaitingForSpace = false
    var isCheckingSpace = false
    var calls: Wire.GuestClient { Wire.GuestClient(client) }
  }

  public struct Status: Sendable {
    public var record: Wire.Record
    /// Orders the statuses of a machine.
    public var time: Int64
    public var pid: Int32?
    public var addresses: [IPNetwork]
    /// What is wrong with its ports, its network or the node's disk.
    public var notice: String?
  }

  /// Of its folder and its jail.
  public nonisolated let id: String
  let folder: Folder
  let driver: any Hypervisor
  let fleet: MachineFleet
  public internal(set) var record: Wire.Record
  var up: Up?
  var watching: Task<Void, Never>?
  /// Takes the guest's connections to the Workload API.
  var forwardingIdentity: Task<Void, Never>?
  var workloadConnectionCount = 0
  var syncing: Task<Void, Never>?
  /// The last readings of the guest, by process; and those that are being asked for.
  var usage: [String: NodeStats] = [:]
  var measuring: Set<String> = []
  /// What the guest was told last.
  var announcedAddresses: [[UInt8]] = []
  var isRemoved = false
  /// The end of the queue of operations.
  private var last: Task<Void, Never>?

  var node: NodeRuntime { fleet.node }
  /// Of its cell; it decides who hears of its events.
  var role: CellConfiguration.Role { (try? record.cellConfiguration().role) ?? .declared }
  var layout: Layout { get throws { Layout(record: record, cell: try record.cellConfiguration(), driver: driver) } }

  init(id: String, _ record: Wire.Record, _ fleet: MachineFleet) throws {
    self.id = id
    self.record = record
    self.fleet = fleet
    folder = fleet.folder(id)
    driver = try MachineOptions.hypervisor(record.driver)
  }

  public func status() async -> Status {
    let jailNotice = up == nil ? nil : try? await node.status(cell: id).notice
    return Status(
      record: record, time: SystemClock.monotonic, pid: up?.jail.pid,
      addresses: up == nil ? [] : node.addresses(cell: id), notice: diskNotice ?? jailNotice)
  }

  /// Runs operations one after the other, and to their end even if the caller is cancelled.
  @discardableResult
  func enqueue<Value: Sendable>(_ body: @escaping @Sendable (isolated Machine) async throws -> Value) -> Task<
    Value, any Error
  > {
    let task = Task { [last] in
      await last?.value
      guard !isRemoved else { throw MachineError("the machine has been deleted") }
      return try await body(self)
    }
    last = Task { _ = await task.result }
    return task
  }

  /// The same for an operation that nobody waits for.
  func later(_ purpose: String, _ body: @escaping @Sendable (isolated Machine) async throws -> Void) {
    enqueue { machine in
      do { try await body(machine) } catch { machine.warn("cannot " + purpose, error) }
    }
  }

  func warn(_ message: String, _ error: any Error) {
    Logger("machines").warning(message, ["machine": .string(record.name), "error": .string("\(error)")])
  }

  /// Nothing changes if the record cannot be written.
  func change(isDurable: Bool = false, _ body: (inout Wire.Record) throws -> Void) throws {
    var changed = record
    try body(&changed)
    try folder.write(changed, isDurable: isDurable)
    record = changed
    fleet.changed(self, record)
  }

  /// Records what has happened already, in memory at least.
  func note(_ body: (inout Wire.Record) -> Void) {
    body(&record)
    guard !isRemoved else { return }
    do { try folder.write(record, isDurable: false) } catch { warn("cannot write the record", error) }
    fleet.changed(self, record)
  }

  // MARK: The hypervisor

  /// Starts the hypervisor and runs `body`. If that fails, nothing of the jail is left.
  func launch(_ layout: Layout, restores: Bool, _ body: (Up) async throws -> Void) async throws {
    try fleet.options.check(driver: record.driver)
    do {
      let up = attach(try await Jail.start(id, layout, folder, restores: restores, empty: fleet.empty, on: node))
      record.jailPid = up.jail.supervisorPid
      try await body(up)
    } catch {
      if let jail = up?.jail { try await Thread.attempt(name: "machine") { jail.waitUntilEnded(.milliseconds(200)) } }
      let reason = await endOfHypervisor()
      try await tearDown()
      if record.isUp { try noteStopped(loss: reason ?? "\(error)") }
      if record.state == .stopped { unlink(folder.memory) }
      throw reason.map(MachineError.init) ?? error
    }
  }

  func attach(_ jail: Jail) -> Up {
    let control = GuestControl(driver, jail.sockets)
    let processors = Processors(driver, jail.sockets)
    let up = Up(jail: jail, control: control, processors: processors, client: control.client(on: fleet.loop))
    self.up = up
    return up
  }

  /// Ends all calls to the guest. The next one opens a new connection.
  func endCalls() async {
    guard let old = up else { return }
    watching.take()?.cancel()
    forwardingIdentity.take()?.cancel()
    up?.client = old.control.client(on: fleet.loop)
    await old.client.close()
  }

  /// Lets go of the guest, which runs on.
  func detach() async {
    watching.take()?.cancel()
    forwardingIdentity.take()?.cancel()
    usage = [:]
    await up.take()?.client.close()
  }

  func tearDown() async throws {
    up?.jail.kill()
    await detach()
    let lines = await consoleLines(LogQuery(tail: 200))
    if !lines.isEmpty {
      do {
        try Files.replace(
          folder.console, with: lines.flatMap { Array("\($0.time) ".utf8) + $0.bytes.prefix(1000) + [10] },
          durable: false)
      } catch {
        warn("cannot keep the console's output", error)
      }
    }
    try await removeJail()
  }

  /// With it ends the file server, and so all access to volumes. Those of a cell are the cell's to release.
  func removeJail() async throws {
    try await node.removeCell(id)
    if !record.isCell { fleet.volumes.release(id) }
  }

  /// The memory is gone; the disk stays.
  func noteStopped(loss reason: String? = nil) throws {
    let (now, containers) = (wallTime(), record.containers.keys)
    note { record in
      let isQuick = now < record.bootedAt + 60_000_000_000
      record.loss = reason.map { Wire.Loss(time: now, reason: $0, count: (isQuick ? record.loss?.count ?? 0 : 0) + 1) }
      record.setStopped()
      if reason != nil { record.restarts += 1 }
    }
    unlink(folder.memory)
    try folder.discardSaved()
    if record.isCell, let reason {
      warn("the machine of a cell has ended", MachineError(reason))
      for cell in containers + [id] { node.publish(.cellLost(cell), role: role) }
    }
  }

  /// Why it has ended; `nil` if it runs.
  private func endOfHypervisor() async -> String? {
    guard up?.jail.isAlive != true,
      let exit = try? await node.waitForExit(cell: id, process: Jail.hypervisor).exitReason
    else { return nil }
    let lines = await consoleLines(LogQuery(tail: 200, stream: exit.isSuccess ? .output : .errors))
    let line =
      exit.isSuccess
      ? lines.first { line in ["init: ", "aetherd: ", "Kernel panic"].contains { line.text.contains($0) } } : lines.last
    return (exit.isSuccess ? "the guest has powered off or rebooted" : "\(driver.program) has ended with \(exit)")
      + (line.map { ": " + $0.bytes.printable(300) } ?? "")
  }

  private func consoleLines(_ query: LogQuery) async -> [LogEntry] {
    var lines: [LogEntry] = []
    let log = try? node.readLog(cell: id, process: Jail.hypervisor, query)
    while let more = try? await log?.next() { lines += more }
    return lines
  }

  /// Called for every event of its jail.
  func jailChanged(_ event: NodeEvent) async {
    if case .cellChanged = event { followAddresses() }
    if case .cellChanged = event, record.isCell, record.isUp, role == .declared { node.publish(event) }
    fleet.changed(self, record)
    // The event may be of an earlier jail.
    guard let jail = up?.jail, (try? await node.status(cell: id))?.processes.allSatisfy(\.state.isRunning) != true
    else { return }
    lose(jail, "its file server or its jail has exited")
  }

  /// Ends a machine that cannot go on, unless it has been stopped meanwhile.
  func lose(_ jail: Jail, _ reason: String) {
    later("clean up") { machine in
      guard machine.up?.jail === jail else { return }
      let reason = await machine.endOfHypervisor() ?? reason
      try await machine.tearDown()
      try machine.noteStopped(loss: reason)
    }
  }

  /// Takes over what an earlier daemon left, without waiting for the guest.
  func adopt() async throws {
    if record.keepsHypervisor {
      guard (try? Jail(await node.status(cell: id))) != nil else { return try await endKeptHypervisor() }
      return try await suspendJail()
    }
    if record.isUp, let jail = try? Jail(await node.status(cell: id)) {
      _ = attach(jail)
      invalidateIdentity()
      // It may have been in the middle of a snapshot or a wake.
      guard record.state == .running else { return }
      later("reach the guest") {
        try await $0.proceed(isRestored: !Files.names(in: $0.folder.saved).isEmpty)
        try $0.folder.discardSaved()
      }
      return
    }
    try await tearDown()
    if record.isUp {
      try noteStopped(loss: "the hypervisor exited while the daemon was down")
    } else if record.unsyncedIn == MachineFleet.bootID {
      syncLater()
    } else if !record.unsyncedIn.isEmpty {
      try noteStopped(loss: "the node went down before the machine's memory was on its disk")
    }
  }
}
