import GuestProtocol
import Hypervisors
import Images
import Node
import NodeAPI
import System

/// Machines as the sandboxes of another system.
public struct MachineSandboxes: MachineSandboxHost {
  private let fleet: MachineFleet

  public init(fleet: MachineFleet) { self.fleet = fleet }

  public var ids: [String] { fleet.all(isCell: false).map(\.id).filter { $0.hasPrefix(Sandbox.prefix) } }
  public var changes: AsyncStream<String> { fleet.sandboxChanges.stream }
  public func folder(_ id: String) -> String { fleet.folder(id).path }

  /// Its last component is the host name, which a copy thus keeps.
  static func name(_ id: String) -> String { id + "/sandbox" }

  private func machine(_ id: String) throws -> Machine {
    guard let machine = fleet.machine(id) else {
      throw MachineError("its files in \(folder(id)) are missing or unreadable")
    }
    return machine
  }

  public func edition() throws -> String {
    let options = fleet.options
    try options.check(driver: options.driver)
    let program = SparseFile.status(Files.resolved(try MachineOptions.hypervisor(options.driver).path ?? ""))
    return "\(options.driver) \(program.st_mtim.tv_sec) \(options.usesKVM) "
      + (try Files.text(options.guestFolder() + "/id"))
  }

  public var buildProgress: String? { MachineOptions.guestProgress }
  public func waitUntilBuilt() async throws { try await MachineOptions.guestBuild.wait() }

  public func state(_ id: String) async -> Sandbox.State? {
    guard let record = await fleet.machine(id)?.record else { return nil }
    if record.isUp { return .up(main: record.processes[Sandbox.process]?.state) }
    return record.state == .hibernated ? .hibernated : .stopped(loss: record.loss?.reason)
  }

  public func create(_ id: String, owner: String, image: StoredImage?, diskBytes: Int64) async throws {
    if let machine = fleet.machine(id) { return try await machine.grow(to: diskBytes) }
    var cell = CellConfiguration(id: id, name: Self.name(id))
    (cell.owner, cell.root.mode) = (owner, .overlay(upper: nil))
    if let image {
      (cell.root.layers, cell.root.isImage, cell.defaults) = (image.layers, true, ProcessDefaults(image.configuration))
    }
    cell.defaults.capabilities = .all
    try await fleet.allocate(cell, driver: nil, diskBytes: diskBytes)
  }

  public func start(_ id: String, _ size: Sandbox.Size, main: ProcessConfiguration, _ supplies: Sandbox.Supplies)
    async throws
  {
    let machine = try machine(id)
    if let identity = supplies.identity {
      try fleet.workloadSockets.openSocket(for: id, as: identity.key, uid: identity.uid)
    } else {
      fleet.workloadSockets.closeSocket(of: id)
    }
    // Before it wakes, so that it never runs in a network that it has left.
    if try await machine.record.cellConfiguration().network != supplies.network {
      try await machine.update { $0.network = supplies.network }
    }
    if let loss = try await machine.wake(mayLoseMemory: true, volumes: supplies.volumes) {
      throw MachineError(loss)
    }
    if await machine.record.state == .stopped {
      try await waitUntilBuilt()
      let boot = Wire.Boot(memoryBytes: size.memoryBytes, cpuCount: UInt32((size.millicores + 999) / 1000))
      try await machine.boot(boot, secrets: supplies.files, volumes: supplies.volumes) {
        // Half a core more for the devices.
        $0.limits.cpuQuotaMicroseconds = UInt64(size.millicores + 500) * $0.limits.cpuPeriodMicroseconds / 1000
        $0.mounts = []
        supplies.user?.mark(&$0)
      }
    } else if !supplies.files.isEmpty {
      try await machine.replaceFiles(supplies.files, in: "")
    }
    try await machine.setUpIdentity(Wire.IdentitySetup(hasSocket: supplies.identity != nil))
    if await machine.record.processes[Sandbox.process]?.state.pid == nil {
      try await machine.start(Self.unconfined(main))
    }
  }

  public func hibernate(_ id: String) async throws {
    let machine = try machine(id)
    do { try await machine.hibernate() } catch {
      guard try await machine.sharesFiles else { throw error }
      // Other workloads may be waiting for its volumes.
      await machine.warn("cannot hibernate a machine with volumes, so it is stopped", error)
      try await machine.stop()
    }
    fleet.workloadSockets.closeSocket(of: id)
  }

  public func discardMemoryOfOldGuest(_ id: String) async throws -> Bool {
    let machine = try machine(id)
    try await waitUntilBuilt()
    let record = await machine.record
    guard record.state == .hibernated, try fleet.guestVersion().differs(from: record, in: machine.folder) else {
      return false
    }
    if record.isSynced {
      try await machine.enqueue { try $0.noteStopped() }.value
    } else {
      // The guest must first write its files to its disk.
      try await machine.stop()
    }
    return true
  }

  public func setTitle(_ title: String, of id: String) async { await fleet.machine(id)?.setTitle(title) }

  public func stop(_ id: String) async throws {
    try await machine(id).stop()
    fleet.workloadSockets.closeSocket(of: id)
  }

  public func kill(_ id: String) async { await fleet.machine(id)?.kill() }
  public func copy(_ id: String, to target: String) async throws {
    fleet.add(try await machine(id).copy(as: target), as: target)
  }

  public func makeTemplate(_ id: String) async throws {
    try await hibernate(id)
    try await machine(id).makeTemplate()
  }

  public func accept(_ folder: String, as id: String, owner: String) async throws {
    try await fleet.accept(folder, as: id, owner: owner, name: Self.name(id))
  }

  public func reassign(_ folder: String, to id: String) throws {
    try MachineFleet.reassign(folder, to: id, name: Self.name(id))
  }

  public func adopt(_ folder: String, as id: String) async throws { try await fleet.adopt(folder, as: id) }

  public func remove(_ id: String) async throws {
    try await fleet.remove(id)
    fleet.workloadSockets.closeSocket(of: id)
    // Also one whose record cannot be read.
    try await Thread.attempt(name: "machine") { try fleet.folder(id).remove() }
  }

  public func exec(_ id: String, _ command: ProcessConfiguration) async throws -> any CommandSession {
    try await machine(id).exec(Self.unconfined(command))
  }

  public func readLog(_ id: String, _ query: LogQuery) async throws -> any LogSource {
    try await machine(id).readLog(process: Sandbox.process, query)
  }

  private static func unconfined(_ process: ProcessConfiguration) -> ProcessConfiguration {
    var process = process
    (process.seccomp, process.noNewPrivileges) = (.unconfined, false)
    return process
  }
}

extension Machine {
  fileprivate func setTitle(_ title: String) {
    guard record.title != title else { return }
    later("record its title") { machine in try machine.change { $0.title = title } }
  }

  fileprivate func kill() async {
    guard let jail = up?.jail else { return }
    jail.kill()
    lose(jail, "it was killed")
    _ = await enqueue { _ in }.result
  }
}
