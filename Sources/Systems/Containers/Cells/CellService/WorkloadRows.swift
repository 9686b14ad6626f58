import CommonSchema
import ContainersSchema
import Gateway
import Model

/// Fills in the rows of `aether ps` for cells, processes, deployments and pods.
enum WorkloadRows {
  private typealias Health = V1.WorkloadRow.Health

  @Sendable static func process(_ row: inout V1.WorkloadRow, _ process: Resource, inside: [Resource]) {
    row.restarts = process.processStatus.restarts
  }

  /// Fills in the row of a cell. A cell keeps running when its processes have ended, so they determine its state.
  @Sendable static func cell(_ row: inout V1.WorkloadRow, _ cell: Resource, inside: [Resource]) {
    row.images = [cell.cellSpec.root.image].compactMap(\.self)
    row.ports = cell.cellSpec.ports.map(text)
    row.restarts = cell.cellStatus.restarts
    let initProcessNames = cell.cellSpec.initContainers.map { "\(cell.key.name)/\($0)/\(Replica.processName)" }
    let processes = inside.filter {
      $0.kind == V1.Process.kind && !(initProcessNames.contains($0.key.name) && $0.phase == "Completed")
    }
    guard !processes.isEmpty else { return }
    let running = processes.count { health(of: $0) == .healthy }
    row.ready = Int64(running)
    row.desired = Int64(processes.count)
    guard ["Running", "Degraded"].contains(cell.phase) else { return }
    let worstProcess = [Health.failed, .degraded, .pending].compactMap { wanted in
      processes.first { health(of: $0) == wanted }
    }.first
    if running == 0 {
      row.takeState(of: worstProcess ?? processes[0])
    } else if let worstProcess, health(of: worstProcess) != .pending {
      row.setState("Degraded", message: "process \(worstProcess.key.name) is \(worstProcess.phase ?? "Pending")")
    }
  }

  @Sendable static func replicated(_ row: inout V1.WorkloadRow, _ workload: Resource, inside: [Resource]) {
    if workload.kind == V1.Pod.kind {
      let images = workload.podSpec.containers.compactMap(\.image)
      row.images = images.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
      row.ports = workload.podSpec.ports.map(text)
    } else {
      let cell = V1.Cell.Spec(workload.deploymentSpec.cell?.json)
      row.images = [cell.root.image].compactMap(\.self)
      row.ports = cell.ports.map(text)
    }
    let processes = inside.filter { $0.kind == V1.Process.kind && !$0.isDeleting }
    row.ready = workload.deploymentStatus.replicas?.ready
    row.desired = workload.deploymentStatus.replicas?.wanted
    row.restarts = processes.reduce(0) { $0 + $1.processStatus.restarts }
    // A crash loop is not progress.
    if row.ready == 0, ["Progressing", "Degraded"].contains(workload.phase),
      let failed = processes.first(where: { health(of: $0) == .failed })
    {
      row.takeState(of: failed)
    }
  }

  private static func health(of process: Resource) -> Health { Health(phase: process.phase ?? "Pending") }

  private static func text(_ port: V1.Cell.Spec.Port) -> String {
    V1.WorkloadRow.port(port.port, port.protocol.rawValue, at: port.hostAddress, port.hostPort)
  }
}
