import CommonSchema
import ContainersSchema
import Gateway
import Model
import Store

/// Defines the verbs of deployments, pods, processes and cells. Logs come from processes, while commands, files and
/// ports go to a cell.
extension CellRoutes {
  var workloads: [Workload] {
    func control(_ kind: String) -> Workload.Answer { .fromStore { try await self.control(kind, $0, $1) } }
    func replicated(_ kind: String) -> Workload {
      var workload = Workload(
        kind, logs: .parts, exec: .parts, copy: .parts, ports: .parts, control: control(kind),
        scale: .fromStore { try await scale(kind, $0, $1) }, usage: .parts)
      workload.describe = { WorkloadRows.replicated(&$0, ReplicatedWorkload(expecting: $1), inside: $2) }
      workload.parts = { try await parts(ofReplicated: ReplicatedWorkload(expecting: $0), for: $1, container: $2) }
      workload.hasContainers = kind == V1.Pod.kind
      return workload
    }
    var process = Workload(
      V1.Process.kind, logs: .fromStore(logs), exec: .parts, copy: .parts, ports: .parts,
      control: control(V1.Process.kind),
      usage: .parts)
    process.parts = { process, verb, _ in
      guard verb.action == .exec, let cell = ResourceName.parent(process.metadata.name) else { return .one(process) }
      return .one(
        try await gateway.store.get(ResourceKey(owner: process.metadata.owner, kind: V1.Cell.kind, name: cell)))
    }
    process.describe = { row, process, _ in WorkloadRows.process(&row, Typed(expecting: process)) }
    process.alternatives[.scale] = "declare a deployment to run replicas of a process"
    var cell = Workload(
      V1.Cell.kind, logs: .parts, exec: .own(exec), copy: .own(copy), ports: .own(forwardPort), control: .parts,
      usage: .parts)
    cell.parts = { cell, verb, _ in try await parts(ofCell: Typed(expecting: cell), for: verb) }
    cell.describe = { WorkloadRows.cell(&$0, Typed(expecting: $1), inside: $2) }
    // A cell with a single process named `main`, as `aether run` declares it, is shown as one workload.
    cell.includes = { $0.count == 1 && $0[0].kind == V1.Process.kind && ResourceName.leaf($0[0].key.name) == "main" }
    cell.alternatives[.scale] = "declare a deployment or pod to run replicas of a cell"
    return [replicated(V1.Deployment.kind), replicated(V1.Pod.kind), process, cell].map { workload in
      var workload = workload
      workload.isPreferred = true
      return workload
    }
  }

  /// Returns the resources that a verb on a cell acts on.
  private func parts(ofCell cell: Typed<V1.Cell>, for verb: Verb) async throws -> Workload.Parts {
    let name = cell.metadata.name
    switch verb.action {
    case .exec:
      guard let first = cell.spec.containers.first else { return .one(cell.untyped) }
      return .one(
        try await gateway.store.get(ResourceKey(owner: cell.key.owner, kind: V1.Cell.kind, name: "\(name)/\(first)")))
    case .logs, .control:
      if verb == .start, cell.spec.stopped == true, ResourceName.parent(name) == nil {
        throw APIError(.failedPrecondition, "cell \(name) is stopped; remove spec.stopped, as aether start does")
      }
      func isOwn(_ process: Resource) -> Bool { ResourceName.parent(process.metadata.name) == name }
      var processes = try await processes(in: cell.key)
      // The runs of jobs must not be started again.
      if verb != .logs { processes.removeAll { !isOwn($0) || $0.metadata.labels["aether/job"] != nil } }
      guard let first = processes.first else { throw APIError(.notFound, "cell \(name) has no processes") }
      return processes.count == 1 && isOwn(first) ? .one(first) : .all(processes)
    default: return .one(cell.untyped)
    }
  }

  /// Returns the resources that a verb on a deployment or pod acts on, or `nil` if `container` names one of its
  /// replicas.
  private func parts(ofReplicated workload: ReplicatedWorkload, for verb: Verb, container: String?) async throws
    -> Workload.Parts?
  {
    let name = workload.metadata.name
    let replicas = workload.status.replicas?.cells ?? []
    let containers = workload.containerNames
    if let container, !containers.contains(container) {
      if replicas.contains("\(name)/\(container)") { return nil }
      throw APIError(
        .notFound, "pod \(name) has no container \(container); it has \(containers.joined(separator: ", "))")
    }
    func cells(_ container: String?) async throws -> [Resource] {
      // The replicas of the current revision come first, because they stay longest.
      let current = "\(name)/v\(workload.status.revision ?? 0)-"
      var cells: [Resource] = []
      for replica in replicas.filter({ $0.hasPrefix(current) }) + replicas.filter({ !$0.hasPrefix(current) }) {
        let key = ResourceKey(
          owner: workload.key.owner, kind: V1.Cell.kind, name: replica + (container.map { "/" + $0 } ?? ""))
        if let cell = try await gateway.store.find(key) { cells.append(cell) }
      }
      return cells
    }
    let noReplicaError = APIError(
      .failedPrecondition,
      "\(workload.key.kind.lowercased()) \(name) has no replica; it is \(workload.phase ?? "Pending")")
    switch verb.action {
    case .exec:
      guard let cell = try await preferredCell(of: cells(container ?? containers.first)) else { throw noReplicaError }
      return .one(cell)
    case .control where container == nil, .apply where container == nil: return .one(workload.untyped)
    case .apply: throw APIError(.failedPrecondition, "containers have no replicas of their own; scale pod \(name)")
    case .logs, .control:
      let processes = try await processes(in: workload.key).filter {
        container == nil || $0.metadata.labels["aether/container"] == container
      }
      guard verb == .logs || !processes.isEmpty else { throw noReplicaError }
      return .all(processes)
    default: return .all(try await cells(container))
    }
  }

  private func processes(in outer: ResourceKey) async throws -> [Resource] {
    try await gateway.store.all(kind: V1.Process.kind, inside: outer)
  }

  /// Returns the first cell whose main process is running, or else the first whose process is not being deleted.
  private func preferredCell(of cells: [Resource]) async throws -> Resource? {
    var idle: Resource?
    for cell in cells {
      let main = ResourceKey(owner: cell.key.owner, kind: V1.Process.kind, name: cell.key.name + "/main")
      let process = try await gateway.store.find(main)
      if process?.isDeleting == true { continue }
      if process?.phase == "Running" { return cell }
      idle = idle ?? cell
    }
    return idle
  }
}
