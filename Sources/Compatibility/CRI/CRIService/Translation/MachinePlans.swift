import GRPC
import Linux
import Node

// What differs for a pod in a machine. No I/O.

private func refuseInMachine(_ features: KeyValuePairs<String, Bool>) throws(GRPCError) {
  for (field, isUsed) in features where isUsed {
    throw .invalid(field, "is not possible in a machine; leave it out, or use the runtime handler aether")
  }
}

extension SandboxPlan {
  /// The limits of the pod decide the size of the machine.
  static func moveIntoMachine(_ cell: inout CellConfiguration, _ config: CRI.PodSandboxConfig, on node: NodeTraits)
    throws(GRPCError)
  {
    let modes = config.namespaces
    try refuseInMachine([
      "hostNetwork": modes.network == .node, "hostPID": modes.pid == .node, "hostIPC": modes.ipc == .node,
      "hostUsers: false": modes.usernsOptions?.mode == .pod,
      "privileged": config.linux?.securityContext?.privileged == true,
    ])
    let limits = try ContainerResources(config.linux?.resources ?? .init(), on: node).limits
    (cell.namespaces, cell.limits.memoryMax) = (.isolated, limits.memoryMax)
    cell.limits.cpuQuotaMicroseconds = limits.cpuQuotaMicroseconds
    cell.limits.cpuPeriodMicroseconds = limits.cpuPeriodMicroseconds
  }
}

extension ContainerPlan {
  mutating func moveIntoMachine() throws(GRPCError) {
    try refuseInMachine([
      "a shared process namespace": security.namespaceOptions?.pid != .container, "devices": !config.devices.isEmpty,
      "mountPropagation": config.mounts.contains { $0.propagation != .propagationPrivate },
      "recursiveReadOnly": config.mounts.contains(where: \.recursiveReadOnly),
      "supplementalGroupsPolicy: Strict": security.supplementalGroupsPolicy == .strict,
    ])
    cell.namespaces = .isolated
    // The processes of all containers of a machine are in one table.
    process.id = cell.id
    // The guest has a /dev of its own, and a kubelet mounts this file into every container.
    cell.provided.removeAll { $0.target == "/dev/termination-log" }
  }
}

extension CellConfiguration {
  /// A machine shares `mounts`, and its guest's users must be those of the node's files.
  var sharedWithMachine: CellConfiguration {
    var cell = self
    cell.provided = []
    for case .bind(let source, let target, let readOnly, _, _) in provided {
      cell.mounts.append(.bind(source: source, target: target, readOnly: readOnly, keepsOwners: true))
      cell.lentDirectories.append(source)
    }
    return cell
  }
}
