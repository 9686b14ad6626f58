import CommonSchema
import ContainersSchema
import GRPC
import Gateway
import JSON
import Logging
import Model
import Node
import Protobuf
import Store

/// `aurae.cells.v0.CellService`. Its cells and executables are ordinary resources: `aether get` shows them, and cells
/// declared elsewhere are listed here.
struct AuraeCells: AuraeCellsV0.CellServiceService {
  let node: NodeRuntime

  // MARK: Cells

  func allocate(
    _ request: AuraeCellsV0.CellServiceAllocateRequest, _ context: GRPCContext
  ) async throws -> AuraeCellsV0.CellServiceAllocateResponse {
    let resources = try NodeResources.ofCall()
    let cell = try checked(request.cell)
    let spec = try CellTranslation.spec(cell, isPrivileged: resources.isPrivileged)
    try resources.authorize(.apply, V1.Cell.kind, cell.name)
    if let parent = ResourceName.parent(cell.name), try await resources.cell(parent).phase == "Paused" {
      throw GRPCError(.failedPrecondition, "cell '\(parent)' is paused")
    }
    _ = try await resources.create(
      V1.Cell.kind, cell.name, spec, annotations: [CellTranslation.requestAnnotation: cell.jsonText()])
    var response = AuraeCellsV0.CellServiceAllocateResponse()
    response.cellName = cell.name
    response.cgroupV2 = true
    return response
  }

  /// The cell of a request, with its canonical name.
  private func checked(_ cell: AuraeCellsV0.Cell?) throws(GRPCError) -> AuraeCellsV0.Cell {
    var cell = try FieldCheck.required(cell, "cell")
    cell.name = try FieldCheck.cellName(cell.name, "cell.name")
    if cell.name == CellTranslation.nodeCell { throw FieldCheck.failure("cell.name", "Invalid") }
    if !CellTranslation.hasMemoryProtection, [cell.memory?.min, cell.memory?.high].contains(where: { $0 ?? 0 > 0 }) {
      Logger("aurae").warning(
        "memory.min and memory.high are not set: this host has the memory controller in cgroup v1",
        ["cell": .string(cell.name)])
    }
    return cell
  }

  func update(
    _ request: AuraeCellsV0.CellServiceUpdateRequest, _ context: GRPCContext
  ) async throws -> AuraeCellsV0.CellServiceUpdateResponse {
    let resources = try NodeResources.ofCall()
    let cell = try checked(request.cell)
    try resources.authorize(.apply, V1.Cell.kind, cell.name)
    let (before, now) = try await change(cell.name, resources) { spec in
      spec["limits"] = try CellTranslation.limits(cell, replacing: spec["limits"])
      if let frozen = request.frozen { spec["paused"] = .bool(frozen) }
    }
    guard now.phase == "Failed" || (now.phase == "Degraded" && before.phase != "Degraded") else { return .init() }
    _ = try await change(cell.name, resources) {
      ($0["limits"], $0["paused"]) = (before.spec["limits"], before.spec["paused"])
    }
    throw GRPCError(.internal, now.commonStatus.message ?? "")
  }

  /// Returns when the node has applied the change, or has failed to.
  private func change(
    _ name: String, _ resources: NodeResources, _ body: (inout JSONObject) throws -> Void
  ) async throws -> (before: Resource, now: Resource) {
    while true {
      let before = try await resources.cell(name)
      var (changed, spec) = (before, before.spec.objectValue ?? [:])
      try body(&spec)
      changed.spec = .object(spec)
      do {
        let stored = try await resources.gateway.replace(before, with: changed, by: resources.caller)
        let now = try await resources.gateway.store.wait(for: stored) {
          $0.observedGeneration >= stored.metadata.generation
        }
        if let now { return (before, now) }
      } catch StoreError.conflict { continue }
    }
  }

  func free(
    _ request: AuraeCellsV0.CellServiceFreeRequest, _ context: GRPCContext
  ) async throws -> AuraeCellsV0.CellServiceFreeResponse {
    let resources = try NodeResources.ofCall()
    let name = try FieldCheck.cellName(request.cellName, "cell_name")
    try resources.authorize(.delete, V1.Cell.kind, name)
    try await resources.delete(try await resources.cell(name))
    return .init()
  }

  func list(
    _ request: AuraeCellsV0.CellServiceListRequest, _ context: GRPCContext
  ) async throws -> AuraeCellsV0.CellServiceListResponse {
    let resources = try NodeResources.ofCall()
    let cells = try await resources.gateway.store.all(V1.Cell.self, owner: resources.caller.user).filter { cell in
      !cell.isDeleting && cell.status.readyAt != nil && cell.metadata.name != CellTranslation.nodeCell
        && resources.allows(.get, V1.Cell.kind, cell.metadata.name)
    }
    let names = Set(cells.map(\.metadata.name))
    let inside = Dictionary(grouping: cells) { cell in
      ResourceName.parent(cell.metadata.name).flatMap { names.contains($0) ? $0 : nil } ?? ""
    }
    func nodes(in parent: String) -> [AuraeCellsV0.CellGraphNode] {
      (inside[parent] ?? []).map { resource in
        var node = AuraeCellsV0.CellGraphNode()
        node.cell = CellTranslation.cell(of: resource)
        node.children = nodes(in: resource.metadata.name)
        return node
      }
    }
    var response = AuraeCellsV0.CellServiceListResponse()
    response.cells = nodes(in: "")
    return response
  }

  // MARK: Executables

  /// Without a name, the cell whose processes run on the node itself.
  private func cellName(_ name: String?) throws(GRPCError) -> String {
    try FieldCheck.cellName(name ?? CellTranslation.nodeCell, "cell_name")
  }

  func start(
    _ request: AuraeCellsV0.CellServiceStartRequest, _ context: GRPCContext
  ) async throws -> AuraeCellsV0.CellServiceStartResponse {
    let resources = try NodeResources.ofCall()
    let cellName = try cellName(request.cellName)
    let executable = try FieldCheck.required(request.executable, "executable")
    let name = CellTranslation.processName(try FieldCheck.text(executable.name, "executable.name"), in: cellName)
    let command = try FieldCheck.text(executable.command, "executable.command")
    try resources.authorize(.apply, V1.Process.kind, name)
    if request.cellName == nil {
      do {
        _ = try await resources.create(
          V1.Cell.kind, cellName, CellTranslation.spec(.init(), isPrivileged: resources.isPrivileged))
      } catch StoreError.alreadyExists {}
    }
    let cell = try await resources.cell(cellName)
    var response = AuraeCellsV0.CellServiceStartResponse()
    (response.uid, response.gid) = (request.uid ?? 0, request.gid ?? 0)
    var annotations = [CellTranslation.executableAnnotation: executable.name]
    if !executable.description.isEmpty { annotations[CellTranslation.descriptionAnnotation] = executable.description }
    let spec = CellTranslation.process(
      command, user: response.uid, group: response.gid,
      isPrivileged: resources.isPrivileged && !Typed<V1.Cell>(expecting: cell).spec.namespaces.user)
    let status = await status(
      of: try await resources.create(V1.Process.kind, name, spec, annotations: annotations), in: cell)
    (response.pid, response.nodePid) = (status.pid, status.nodePid)
    return response
  }

  func stop(
    _ request: AuraeCellsV0.CellServiceStopRequest, _ context: GRPCContext
  ) async throws -> AuraeCellsV0.CellServiceStopResponse {
    let resources = try NodeResources.ofCall()
    let cellName = try cellName(request.cellName)
    let name = CellTranslation.processName(try FieldCheck.text(request.executableName, "executable_name"), in: cellName)
    try resources.authorize(.delete, V1.Process.kind, name)
    let cell = try await request.cellName == nil ? resources.find(V1.Cell.kind, cellName) : resources.cell(cellName)
    guard let cell, let process = try await resources.find(V1.Process.kind, name) else {
      throw GRPCError(.notFound, "executable '\(request.executableName)' not found")
    }
    // The signal comes before the deletion, which would ask too late.
    try await resources.gateway.requireApproval(toDelete: process.key, by: resources.caller)
    // Fails for a process that the node does not have, which is deleted all the same.
    let state = try? await node.host(of: cell.metadata.uid).stopProcess(
      cell: cell.metadata.uid, process: process.metadata.uid, signal: nil,
      grace: .milliseconds(request.gracePeriodMs ?? 0))
    try await resources.delete(process)
    var response = AuraeCellsV0.CellServiceStopResponse()
    response.exit = state?.exitReason.map(CellTranslation.exit)
    return response
  }

  func inspect(
    _ request: AuraeCellsV0.CellServiceInspectRequest, _ context: GRPCContext
  ) async throws -> AuraeCellsV0.CellServiceInspectResponse {
    let resources = try NodeResources.ofCall()
    let name = try cellName(request.cellName)
    try resources.authorize(.get, V1.Cell.kind, name)
    var response = AuraeCellsV0.CellServiceInspectResponse()
    guard let cell = try await request.cellName == nil ? resources.find(V1.Cell.kind, name) : resources.cell(name)
    else {
      return response
    }
    for key in try await resources.gateway.store.keys(of: V1.Process.kind, inside: cell.key)
    where ResourceName.parent(key.name) == name && resources.allows(.get, key.kind, key.name) {
      guard let process = try await resources.find(key.kind, key.name) else { continue }
      response.executables.append(await status(of: process, in: cell))
    }
    return response
  }

  private func status(of process: Resource, in cell: Resource) async -> AuraeCellsV0.ExecutableStatus {
    var status = AuraeCellsV0.ExecutableStatus()
    status.name = CellTranslation.executableName(of: process)
    status.description = process.metadata.annotations[CellTranslation.descriptionAnnotation] ?? ""
    if let found = try? await node.host(of: cell.metadata.uid).status(
      cell: cell.metadata.uid, process: process.metadata.uid)
    {
      (status.pid, status.nodePid) = (found.innerPid, found.pid)
      status.exit = found.state.exitReason.map(CellTranslation.exit)
    } else if let last = Typed<V1.Process>(process)?.status.lastExit {
      // It ended before the cell was created again, as after a reboot.
      status.exit = AuraeCellsV0.ExitStatus()
      status.exit?.reason = last.reason.rawValue
      status.exit?.message = last.message
      status.exit?.code = last.exitCode.map { Int32(clamping: $0) }
    }
    return status
  }
}
