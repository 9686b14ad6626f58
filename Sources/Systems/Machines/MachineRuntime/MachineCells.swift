import Dialer
import Glibc
import GuestProtocol
import Linux
import Node

/// Cells with `isolation: machine`. Each has a machine that begins and ends with it, and that also runs its containers if it is a pod.
struct MachineCells: MachineHost {
  /// For the guest's kernel and daemon, besides a thirty-second of the memory for the kernel's tables.
  private static let reserveBytes: Int64 = 192 << 20
  private static let memoryBytes: UInt64 = 512 << 20
  private static let diskBytes: Int64 = 16 << 30

  let fleet: MachineFleet

  func jail(of id: String) -> String? { fleet.machine(id, isCell: true)?.id ?? fleet.pod(of: id) }

  func jail(ofMachine uid: String) -> String? { fleet.machine(uid)?.id }

  /// Empty for the cell of a machine itself, as the guest's calls have it.
  private func container(_ id: String) -> String { fleet.machine(id, isCell: true) == nil ? id : "" }

  private func machine(_ id: String) throws(NodeError) -> Machine {
    guard let machine = fleet.machine(jail(of: id) ?? id, isCell: true) else { throw .noSuchCell(id) }
    return machine
  }

  private func translating(_ body: () async throws -> Void) async throws(NodeError) {
    do { try await body() } catch {
      throw error as? NodeError ?? .unavailable(feature: "isolation: machine", reason: "\(error)")
    }
  }

  func createCell(_ cell: CellConfiguration, secrets: [SecretFiles]) async throws(NodeError) -> CellStatus {
    if (try? await status(cell: cell.id)) != nil { throw .cellExists(cell.id) }
    if let pod = cell.ancestors.last.flatMap({ fleet.machine($0, isCell: true) }) {
      try await translating { try await pod.add(container: cell, secrets: secrets) }
    } else {
      try await boot(cell, secrets: secrets)
    }
    fleet.node.publish(.cellCreated(cell.id), role: cell.role)
    return try await status(cell: cell.id)
  }

  private func boot(_ cell: CellConfiguration, secrets: [SecretFiles]) async throws(NodeError) {
    try cell.validate()
    let (limits, cores) = (cell.limits, UInt64(sysconf(Int32(_SC_NPROCESSORS_ONLN))))
    let memory = Int64(min(limits.memoryMax ?? Self.memoryBytes, 1 << 40))
    let cpus = limits.cpuQuotaMicroseconds.map { min(cores, 64, ($0 - 1) / limits.cpuPeriodMicroseconds + 1) } ?? 1
    let boot = Wire.Boot(memoryBytes: ((memory + memory / 32 + Self.reserveBytes) >> 21) << 21, cpuCount: UInt32(cpus))
    try await translating {
      try await fleet.remove(cell.id)
      let machine = try await fleet.allocate(cell, driver: nil, diskBytes: Self.diskBytes, isCell: true)
      do { try await machine.boot(boot, secrets: secrets) { $0 = cell } } catch {
        try await fleet.remove(cell.id)
        throw error
      }
    }
  }

  func updateCell(_ id: String, limits: CgroupLimits, ports: [PublishedPort], labels: [String: String])
    async throws(NodeError) -> CellStatus
  {
    try await translating {
      guard container(id).isEmpty else {
        return try await machine(id).update(container: id) {
          ($0.limits, $0.ports, $0.labels) = (limits, ports, labels)
        }
      }
      try await machine(id).update { ($0.limits, $0.ports) = (limits, ports) }
      try await machine(id).applyLimits()
      try await machine(id).update { $0.labels = labels }
    }
    return try await status(cell: id)
  }

  func updateNetwork(cell id: String, _ network: CellNetwork?) async throws(NodeError) {
    try await update(id) { $0.network = network }
  }

  private func update(_ id: String, _ change: @escaping @Sendable (inout CellConfiguration) -> Void)
    async throws(NodeError)
  {
    try await translating {
      if container(id).isEmpty {
        try await machine(id).update(describe: change)
      } else {
        try await machine(id).update(container: id, change)
      }
    }
  }

  func replaceFiles(cell id: String, _ files: [SecretFiles], labels: [String: String]) async throws(NodeError) {
    try await machine(id).replaceFiles(files, in: container(id))
    try await update(id) { $0.labels = labels }
  }

  func setPaused(cell id: String, _ paused: Bool) async throws(NodeError) {
    try await machine(id).setCellPaused(paused, in: container(id))
  }

  func handOver(_ addresses: [IPNetwork], on link: String, to id: String) async throws(NodeError) {
    try await translating { try await machine(id).take(addresses, on: link) }
  }

  func removeCell(_ id: String) async throws(NodeError) {
    let role = await (try? machine(id))?.role ?? .declared
    try await translating {
      if fleet.pod(of: id) == nil { try await fleet.remove(id) } else { try await machine(id).remove(container: id) }
    }
    fleet.node.publish(.cellRemoved(id), role: role)
  }

  func list() async -> [CellStatus] {
    var all: [CellStatus] = []
    for machine in fleet.all(isCell: true) {
      for id in await [machine.id] + machine.record.containers.keys.sorted() {
        if let status = try? await status(cell: id) { all.append(status) }
      }
    }
    return all
  }

  func status(cell id: String) async throws(NodeError) -> CellStatus {
    let (machine, container) = (try machine(id), container(id))
    let record = await machine.record
    guard record.isUp else { throw .noSuchCell(id) }
    var status = try await fleet.node.status(cell: machine.id)
    status.configuration = try record.cellConfiguration(of: container)
    if record.containers[container]?.isPaused ?? record.isCellPaused { status.phase = .paused }
    if !container.isEmpty { (status.ports, status.notice) = ([], nil) }
    if let notice = await machine.diskNotice { status.notice = notice }
    status.processes = record.processes.filter { $1.container == container }.sorted { $0.key < $1.key }
      .compactMap(\.value.status)
    return status
  }

  func status(cell id: String, process: String) async throws(NodeError) -> ProcessStatus {
    try await machine(id).status(process: process)
  }

  func defaults(cell id: String) async throws(NodeError) -> ProcessDefaults {
    try await machine(id).record.cellConfiguration(of: container(id)).defaults
  }

  func stats(cell id: String, process: String?) async throws(NodeError) -> NodeStats {
    try await machine(id).stats(process: process ?? "", in: container(id))
  }

  func startProcess(cell id: String, _ configuration: ProcessConfiguration) async throws(NodeError) -> ProcessStatus {
    try await machine(id).start(configuration, in: container(id))
  }

  func stopProcess(cell id: String, process: String, signal: PosixSignal?, grace: Duration?) async throws(NodeError)
    -> ProcessState
  {
    try await machine(id).stop(process: process, signal: signal, grace: grace)
  }

  func signal(cell id: String, process: String, _ signal: PosixSignal) async throws(NodeError) {
    try await machine(id).signal(process: process, signal)
  }

  func removeProcess(cell id: String, process: String) async throws(NodeError) {
    try await machine(id).remove(process: process)
  }

  func exec(cell id: String, _ configuration: ProcessConfiguration) async throws(NodeError) -> GuestSession {
    try await machine(id).exec(configuration, in: container(id))
  }

  func readLog(cell id: String, process: String, _ query: LogQuery) async throws(NodeError) -> any LogSource {
    try await machine(id).readLog(process: process, in: container(id), query)
  }
}
