import ContainersSchema
import JSON
import MachinesSchema
import Model

extension NodeNeeds {
  /// Collects the needs from the fields that cells, machines and agents have in common: volumes, networks and ports.
  public init(cellOrMachine resource: Resource) {
    self.init()
    let spec = V1.Cell.Spec(resource.spec).only(.mounts, .network, .ports, .isolation)
    for mount in spec.mounts { tie(resource, to: V1.Volume.kind, mount.volume) }
    writesToHost = !resource.writableMountSources.isEmpty
    for name in spec.network?.names ?? [] { tie(resource, to: V1.Network.kind, name) }
    hasFixedAddress = spec.network.map { $0.address != nil || $0.others.contains { $0.address != nil } } ?? false
    ports = spec.ports.flatMap { port in
      let transport = port.protocol == .udp ? "udp" : "tcp"
      return port.hostPorts.map { "\(transport)/\($0)" }
    }
    if resource.kind == V1.Machine.kind || spec.isolation == .machine { features = [NodeNeeds.machines] }
  }
}

extension Resource {
  /// The paths of the node that `spec.mounts` of a cell, machine or agent mounts writable.
  public var writableMountSources: [String] {
    V1.Cell.Spec(spec).only(.mounts).mounts.filter { $0.mode == .readWrite }.compactMap(\.source)
  }
}

extension V1.Cell.Spec.Network {
  /// The names of the declared networks that the cell joins.
  public var names: [String] { [name].compactMap(\.self) + others.map(\.name) }
}
