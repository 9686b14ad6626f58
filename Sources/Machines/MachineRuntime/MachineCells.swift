import Glibc
import GuestProtocol
import Linux
import Node

/// Cells with `isolation: machine`. Each has a machine that begins and ends with it.
struct MachineCells: MachineHost {
  /// For the guest's kernel and daemon, besides a thirty-second of the memory for the kernel's tables.
  private static let reserveBytes: Int64 = 192 << 20
  private static let memoryBytes: UInt64 = 512 << 20
  private static let diskBytes: Int64 = 16 << 30

  let fleet: MachineFleet

  func has(cell id: String) -> Bool { fleet.machine(id, isCell: true) != nil }

  private func machine(_ id: String) throws(NodeError) -> Machine {
    guard let machine = fleet.machine(id, isCell: true) else { throw .noSuchCell(id) }
    return machine
  }

  private func translating(_ body: () async throws -> Void) async throws(NodeError) {
    do { try await body() } catch {
      throw error as? NodeError ?? .unavailable(feature: "isolation: machine", reason: "\(error)")
    }
  }

  func createCell(_ cell: CellConfiguration, secrets: [SecretFiles]) async throws(NodeError) -> CellStatus {
    if (try? await status(cell: cell.id)) != nil { throw .cellExists(cell.id) }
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
    fleet.node.publish(.cellCreated(cell.id))
    return try await status(cell: cell.id)
  }

  func updateCell(_ id: String, limits: CgroupLimits, ports: [PublishedPort], labels: [String: String])
    async throws(NodeError) -> CellStatus
  {
    try await translating {
      try await machine(id).update { ($0.limits, $0.ports) = (limits, ports) }
      try await machine(id).applyLimits()
      try await machine(id).update { $0.labels = labels }
    }
    return try await status(cell: id)
  }

  func updateNetwork(cell id: String, _ network: CellNetwork?) async throws(NodeError) {
    try await translating { try await machine(id).update { $0.network = network } }
  }

  func replaceFiles(cell id: String, _ files: [SecretFiles], labels: [String: String]) async throws(NodeError) {
    try await machine(id).replaceFiles(files)
    try await translating { try await machine(id).update { $0.labels = labels } }
  }

  func setPaused(cell id: String, _ paused: Bool) async throws(NodeError) {
    try await machine(id).setCellPaused(paused)
  }

  func removeCell(_ id: String) async throws(NodeError) {
    try await translating { try await fleet.remove(id) }
    fleet.node.publish(.cellRemoved(id))
  }

  func list() async -> [CellStatus] {
    var all: [CellStatus] = []
    for machine in fleet.all(isCell: true) {
      if let status = try? await status(cell: machine.id) { all.append(status) }
    }
    return all
  }

  func status(cell id: String) async throws(NodeError) -> CellStatus {
    let record = try await machine(id).record
    guard record.isUp else { throw .noSuchCell(id) }
    var status = try await fleet.node.status(cell: id)
    status.configuration = try record.cellConfiguration()
    if record.isCellPaused { status.phase = .paused }
    status.processes = record.processes.sorted { $0.key < $1.key }.compactMap(\.value.status)
    return status
  }

  func status(cell id: String, process: String) async throws(NodeError) -> ProcessStatus {
    try await machine(id).status(process: process)
  }

  func defaults(cell id: String) async throws(NodeError) -> ProcessDefaults {
    try await machine(id).record.cellConfiguration().defaults
  }

  func stats(cell id: String, process: String?) async throws(NodeError) -> NodeStats {
    try await machine(id).stats(process: process ?? "")
  }

  func startProcess(cell id: String, _ configuration: ProcessConfiguration) async throws(NodeError) -> ProcessStatus {
    try await machine(id).start(configuration)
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
    try await machine(id).exec(configuration)
  }

  func readLog(cell id: String, process: String, _ query: LogQuery) async throws(NodeError) -> any LogSource {
    try await machine(id).readLog(process: process, query)
  }
}
