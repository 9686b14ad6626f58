import GRPC
import Node

/// Pods with the handler `aether-machine`. Their sandbox on the node is the jail of the hypervisor, with the same id.
extension PodRuntime {
  func host(for sandbox: Kept.Sandbox) throws(GRPCError) -> any CellHost {
    guard sandbox.isInMachine else { return node }
    guard let machines = node.machines else {
      throw GRPCError(.failedPrecondition, "this daemon has no machines; `aetherd features` says what is missing")
    }
    return machines
  }

  func isInMachine(_ container: String) -> Bool {
    containers[container].flatMap { sandboxes[$0.sandboxId] }?.isInMachine ?? false
  }

  func processID(of container: String) -> String { isInMachine(container) ? container : ContainerPlan.processID }

  nonisolated func logMark(of container: String) -> String { "\(folder)/\(Kept.Container.noun)/\(container).copied" }

  func followInMachine(_ id: String) {
    if let path = containers[id]?.logPath, !path.isEmpty {
      logCopies[id] = LogCopy(of: id, on: node.host(of: id), to: path, mark: logMark(of: id))
    }
    // It may have ended before its start was recorded, or while the daemon was away.
    Task { try? await settle(id, node.host(of: id).status(cell: id, process: id).state) }
  }

  func noticeInMachine(_ event: NodeEvent) {
    let ending: (id: String, state: ProcessState)
    switch event {
    case .process(let id, _, let state): ending = (id, state)
    case .cellLost(let id): ending = (id, .exited(.cellLost, startedAt: 0, at: wallTime()))
    default: return
    }
    // It fails only for a container that is gone.
    if isInMachine(ending.id) { Task { try? await settle(ending.id, ending.state) } }
  }
}
