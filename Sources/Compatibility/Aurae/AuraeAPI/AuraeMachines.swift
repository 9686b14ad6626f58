import CommonSchema
import GRPC
import Gateway
import JSON
import MachinesSchema
import Model
import Store

/// `aurae.vms.v0.VmService`. Its virtual machines are resources of the kind `Machine`.
struct AuraeMachines: AuraeVmsV0.VmServiceService {
  /// `nil`: its machines have no addresses.
  var listeners: GuestListeners?

  func allocate(
    _ request: AuraeVmsV0.VmServiceAllocateRequest, _ context: GRPCContext
  ) async throws -> AuraeVmsV0.VmServiceAllocateResponse {
    let resources = try NodeResources.ofCall()
    let machine = try FieldCheck.required(request.machine, "machine")
    let (spec, annotations) = try MachineTranslation.resource(machine)
    _ = try await resources.create(
      V1.Machine.kind, CellTranslation.name(for: machine.id), spec, annotations: annotations)
    return .init(vmId: machine.id)
  }

  func free(
    _ request: AuraeVmsV0.VmServiceFreeRequest, _ context: GRPCContext
  ) async throws -> AuraeVmsV0.VmServiceFreeResponse {
    try await NodeResources.ofCall().delete(find(request.vmId, to: .delete))
    return .init()
  }

  func start(
    _ request: AuraeVmsV0.VmServiceStartRequest, _ context: GRPCContext
  ) async throws -> AuraeVmsV0.VmServiceStartResponse {
    // In a task of its own, so that a failed boot is not retried for a client that has left.
    try await Task {
      let machine = try await set(request.vmId, "running")
      guard Typed<V1.Machine>(expecting: machine).status.booted != nil else {
        _ = try await set(request.vmId, "stopped")
        throw failure(machine)
      }
      return .init(auraedAddress: try await listeners?.address(of: machine) ?? "")
    }.value
  }

  func stop(
    _ request: AuraeVmsV0.VmServiceStopRequest, _ context: GRPCContext
  ) async throws -> AuraeVmsV0.VmServiceStopResponse {
    let machine = try await set(request.vmId, "stopped")
    guard machine.phase == "Stopped" else { throw failure(machine) }
    return .init()
  }

  func list(
    _ request: AuraeVmsV0.VmServiceListRequest, _ context: GRPCContext
  ) async throws -> AuraeVmsV0.VmServiceListResponse {
    let resources = try NodeResources.ofCall()
    var response = AuraeVmsV0.VmServiceListResponse()
    for machine in try await resources.gateway.store.all(V1.Machine.self, owner: resources.caller.user)
    where !machine.isDeleting && resources.allows(.get, V1.Machine.kind, machine.metadata.name) {
      var summary = MachineTranslation.summary(of: machine)
      if machine.status.booted != nil {
        summary.auraedAddress = try await listeners?.address(of: machine.untyped) ?? ""
      }
      response.machines.append(summary)
    }
    return response
  }

  private func find(_ id: String, to action: AccessAction) async throws -> Resource {
    let resources = try NodeResources.ofCall()
    let name = CellTranslation.name(for: try FieldCheck.text(id, "vm_id"))
    try resources.authorize(action, V1.Machine.kind, name)
    guard let machine = try await resources.find(V1.Machine.kind, name) else {
      throw GRPCError(.notFound, "vm '\(id)' not found")
    }
    return machine
  }

  /// Changes `spec.state`, and returns when that is in effect or has failed.
  private func set(_ id: String, _ state: String) async throws -> Resource {
    let gateway = try NodeResources.ofCall().gateway
    while true {
      var machine = try await find(id, to: .control)
      var spec = machine.spec.objectValue ?? [:]
      guard spec["state"]?.stringValue ?? "running" != state else {
        throw GRPCError(.failedPrecondition, "vm '\(id)' is already \(state)")
      }
      spec["state"] = .string(state)
      machine.spec = .object(spec)
      do {
        let stored = try await gateway.declare(machine, expected: machine.metadata.revision)
        let now = try await gateway.store.wait(for: stored) {
          $0.observedGeneration >= stored.metadata.generation
            && !["Creating", "Starting", "Stopping", "Updating", "Terminating"].contains($0.phase)
        }
        if let now { return now }
      } catch StoreError.conflict { continue }
    }
  }

  private func failure(_ machine: Resource) -> GRPCError {
    GRPCError(.internal, "'\(machine.metadata.name)': \(machine.commonStatus.message ?? "")")
  }
}
