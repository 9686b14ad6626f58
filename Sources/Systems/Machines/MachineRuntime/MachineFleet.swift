import NodeAPI
import Bytes
import Crypto
import Glibc
import GuestProtocol
import Hypervisors
import Identity
import JSON
import Logging
import Net
import Node
import Synchronization
import System

/// The machines of a node, by the uids of their resources.
public final class MachineFleet: Sendable {
  static let identityLifetime = Duration.seconds(3600)
  static let bootID = (try? Files.text("/proc/sys/kernel/random/boot_id")) ?? "unknown"

  public let options: MachineOptions
  public let node: NodeRuntime
  public let snapshots: Snapshots
  /// Machines whose status may have changed; for one reader.
  public let changes: AsyncStream<Machine>
  let sandboxChanges = AsyncStream.makeStream(of: String.self)
  let certificates: CertificateIssuer
  let volumes: any VolumeProvider
  public let workloadSockets: any WorkloadSocketProvider
  let base: BaseFiles
  /// What all machines link to.
  public nonisolated var guestFiles: [String] { base.guestFiles }
  let loop: EventLoop
  private let directory: String
  private let changed: AsyncStream<Machine>.Continuation
  private let state = Mutex(State())

  private struct State {
    var machines: [String: (machine: Machine, isCell: Bool)] = [:]
    /// The containers of the machines that have any.
    var containers: [String: Set<String>] = [:]
    var tasks: [Task<Void, Never>] = []
  }

  func guestVersion() throws -> GuestVersion { try GuestVersion(options, directory: directory) }

  var empty: String { directory + "/empty" }
  func folder(_ id: String) -> Folder { Folder(path: "\(directory)/machines/\(id)") }

  /// Adopts what an earlier daemon left.
  public init(
    _ options: MachineOptions, directory: String, node: NodeRuntime, certificates: CertificateIssuer,
    volumes: any VolumeProvider, workloadSockets: any WorkloadSocketProvider
  ) async throws {
    self.options = options
    self.directory = directory
    self.node = node
    self.certificates = certificates
    self.volumes = volumes
    self.workloadSockets = workloadSockets
    base = try BaseFiles(directory: directory + "/base", node: node)
    snapshots = try Snapshots(directory: directory + "/snapshots")
    loop = try EventLoop(name: "machines")
    (changes, changed) = AsyncStream.makeStream()
    try Files.makeDirectory(empty)
    chmod(empty, 0o755)
    let events = node.machineEvents()
    try await adopt()
    node.machines = MachineCells(fleet: self)
    let tasks = [
      Task { await follow(events) }, Task { await keepUp() }, Task { await superviseSpace(in: directory) },
      Task { await holdGuestsBeforeDiskIsFull(in: directory) }, Task { await superviseClock() },
    ]
    state.withLock { $0.tasks = tasks }
  }

  /// The complete folders. One that cannot be read may be of a later version, and is left alone.
  static func records(in directory: String) throws -> [(id: String, record: Wire.Record)] {
    try Files.makeDirectories(directory, mode: 0o700)
    return try Files.names(in: directory).compactMap { id in
      let folder = Folder(path: "\(directory)/\(id)")
      do {
        if let record = try folder.read(), !record.workload.isEmpty { return (id, record) }
        try folder.remove()
      } catch {
        Logger("machines").error(
          "a folder cannot be used", ["path": .string(folder.path), "error": .string("\(error)")])
      }
      return nil
    }
  }

  private func adopt() async throws {
    for (id, record) in try Self.records(in: directory + "/machines") {
      let machine = try Machine(id: id, record, self)
      add(machine, as: record.workload, isCell: record.isCell)
      noteContainers(of: record)
      do {
        try await machine.adopt()
        if record.isCell, await !machine.record.isUp { try await remove(record.workload) }
      } catch { await machine.warn("cannot adopt", error) }
      await noteServing(machine.record)
    }
    let known = Set(try Files.names(in: directory + "/machines"))
    for cell in await node.list().map(\.configuration)
    where [.jail, .machineWork].contains(cell.role) && !known.contains(cell.id) {
      try await node.removeCell(cell.id)
    }
    for id in node.adoption.lost where id.hasPrefix(Self.clonePrefix) { try await node.removeCell(id) }
  }

  private func follow(_ events: AsyncStream<NodeEvent>) async {
    for await event in events {
      switch event {
      case .process(let id, _, .exited), .cellLost(let id), .cellChanged(let id):
        await (id.hasPrefix(Sandbox.prefix) ? machine(id) : all().first { $0.id == id })?.jailChanged(event)
      default: break
      }
    }
  }

  private func keepUp() async {
    while true {
      do { try await base.collect() } catch {
        Logger("machines").warning("cannot collect files", ["error": .string("\(error)")])
      }
      guard (try? await Task.sleep(for: Self.identityLifetime / 4)) != nil else { return }
      for machine in all() { await machine.renew() }
    }
  }

  private func noteContainers(of record: Wire.Record) {
    state.withLock { $0.containers[record.workload] = record.containers.isEmpty ? nil : Set(record.containers.keys) }
  }

  /// The id of the pod that a container is in.
  func pod(of container: String) -> String? { state.withLock { $0.containers.first { $1.contains(container) }?.key } }

  func changed(_ machine: Machine, _ record: Wire.Record) {
    noteContainers(of: record)
    if record.isSandbox {
      sandboxChanges.continuation.yield(machine.id)
    } else if !record.isCell, !record.workload.isEmpty {
      changed.yield(machine)
    }
    noteServing(record)
  }

  /// Routes know a declared machine by its uid.
  private func noteServing(_ record: Wire.Record) {
    guard !record.isCell, !record.isSandbox, !record.workload.isEmpty else { return }
    node.clients.setServing(record.workload, record.state == .running)
  }

  // MARK: Machines

  public func machine(_ workload: String, isCell: Bool = false) -> Machine? {
    state.withLock { $0.machines[workload].flatMap { $0.isCell == isCell ? $0.machine : nil } }
  }

  /// - Parameter isCell: `nil`: of both sorts.
  public func all(isCell: Bool? = nil) -> [Machine] {
    state.withLock { $0.machines.values.filter { $0.isCell == isCell ?? $0.isCell }.map(\.machine) }
  }

  func add(_ machine: Machine, as workload: String, isCell: Bool = false) {
    state.withLock { $0.machines[workload] = (machine, isCell) }
  }

  /// Makes the disks of a stopped machine for `cell`, whose id becomes its own.
  ///
  /// - Parameter diskBytes: 0 for one that boots a kernel of its user's.
  @discardableResult
  public func allocate(
    _ cell: CellConfiguration, driver: String?, diskBytes: Int64, isCell: Bool = false, labels: [String: String] = [:]
  ) async throws -> Machine {
    let record = Wire.Record(
      version: Folder.version, workload: cell.id, owner: cell.owner, name: cell.name, isCell: isCell, labels: labels,
      driver: driver ?? options.driver, diskBytes: diskBytes,
      layerCount: cell.root.isImage ? UInt32(cell.root.layers.count) : 0, cell: cell.json.bytes())
    try options.check(driver: record.driver)
    let folder = folder(cell.id)
    // Throws for one that must not be overwritten.
    _ = try folder.read()
    do {
      try await Thread.attempt(name: "machine") {
        try folder.create()
        if let disk = cell.keptDisk {
          if !Files.exists(disk) { try Disks.makeEmpty(disk, bytes: diskBytes) }
        } else if diskBytes > 0 {
          try Disks.makeEmpty(folder[Folder.disk(0)], bytes: diskBytes)
        }
      }
      if cell.root.isImage { try await base.linkImage(layers: cell.root.layers, into: folder) }
      try await Thread.attempt(name: "machine") {
        for path in [folder.files, folder.path + "/.."] { try Files.sync(directory: path) }
        try folder.write(record, isDurable: true)
      }
    } catch {
      try folder.remove()
      throw error
    }
    let machine = try Machine(id: cell.id, record, self)
    add(machine, as: cell.id, isCell: isCell)
    return machine
  }

  /// Clones exist before their resources, and have ids of their own.
  static let clonePrefix = "clone-"

  /// The machine is paused or hibernated, without ports and network.
  public func clone(_ snapshot: String, as workload: String, name: String, labels: [String: String]) async throws {
    let machine = try await snapshots.clone(snapshot, self)
    do { try await machine.assign(workload, name: name, labels: labels) } catch {
      try await machine.remove()
      throw error
    }
    add(machine, as: workload)
  }

  public func remove(_ workload: String) async throws {
    guard let machine = state.withLock({ $0.machines[workload]?.machine }) else { return }
    do { try await machine.remove() } catch { if await !machine.isRemoved { throw error } }
    node.clients.setServing(workload, false)
    state.withLock {
      if $0.machines[workload]?.machine === machine { ($0.machines[workload], $0.containers[workload]) = (nil, nil) }
    }
  }

  // MARK: The end of the daemon

  public func shutDown(endsWork: Bool) async {
    for task in state.withLock({ $0.tasks }) { task.cancel() }
    await snapshots.close()
    await withTaskGroup { group in
      for machine in all() {
        group.addTask {
          await machine.syncing?.value
          guard endsWork, await machine.record.isUp else { return await machine.detach() }
          do { try await machine.stop() } catch { await machine.warn("cannot stop", error) }
        }
      }
    }
    changed.finish()
  }

  /// Lets the guests that a daemon left running power off. Their jails are ended with all other cells.
  public static func powerOff(in directory: String) async throws {
    try await withThrowingTaskGroup { group in
      for (id, found) in try records(in: directory + "/machines") {
        group.addTask {
          try await Thread.attempt(name: "machine") {
            var (record, folder, root) = (
              found, Folder(path: "\(directory)/machines/\(id)"), "/proc/\(found.jailPid)/root"
            )
            if record.unsyncedIn == bootID {
              sync()
              record.unsyncedIn = ""
            }
            // The number may be another process's by now.
            if record.isUp, SparseFile.status(root + Jailed.files).st_ino == SparseFile.status(folder.files).st_ino {
              let driver = try MachineOptions.hypervisor(record.driver)
              let sockets = Sockets(directory: root + Jailed.sockets) {
                (try? Files.text("/proc/\(found.jailPid)/task/\(found.jailPid)/children"))?.isEmpty == false
              }
              // One that does not answer is killed, and counts as lost.
              let control = GuestControl(driver, sockets)
              if (try? Machine.powerOff(record, driver, sockets, control, Processors(driver, sockets))) != nil {
                record.setStopped()
                unlink(folder.memory)
              }
            }
            // A full disk must not keep the node's other workloads from being ended.
            do { try folder.write(record, isDurable: true) } catch {
              Logger("machines").warning(
                "cannot write the record", ["machine": .string(record.name), "error": .string("\(error)")])
            }
          }
        }
      }
      try await group.waitForAll()
    }
  }
}
