import ContainersSchema
import Control
import Gateway
import JSON
import Model
import NodeAPI

extension CellKind {
  /// The node rights that a cell needs, by field. Only declared fields count: defaults need no rights.
  @Sendable static func rights(_ cell: Typed<V1.Cell>) -> [NodeRight.Request] {
    let spec = cell.spec
    var requests: [NodeRight.Request] = []
    if spec.privileged == true { requests.append(.init("spec.privileged", .privileged)) }
    for name in spec.namespaces.shared { requests.append(.init("spec.namespaces.\(name)", .namespace(name))) }
    if spec.daemon == true { requests.append(.init("spec.daemon", .unconfined)) }
    let root = spec.root
    if let path = root.path, path != "/" {
      // With its own root, the cell's user 0 owns what the node's root owns.
      requests.append(.init("spec.root.path", .path(path, isModest: false)))
    } else if root.mode == .readWrite {
      requests.append(.init("spec.root.mode", .path("/", isModest: false)))
    } else if root.mode == .overlay, root.image == nil {
      requests.append(.init("spec.root.mode", .overlay))
    }
    requests += NodeRight.requests(ofMountsAndPorts: spec.json)
    return requests + KernelAccess(spec).rights
  }
}

extension CellService {
  /// Returns the permissions on other resources that declaring a cell or process needs.
  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    if let cell = Typed<V1.Cell>(resource) { return accesses(ofCell: cell, previous: previous.flatMap(Typed.init(_:))) }
    guard let process = Typed<V1.Process>(resource) else { return [] }
    return process.spec.environment.compactMap { ValueReference($0.value) }.map { (.get, $0.kind.name, $0.name) }
  }

  private static func accesses(ofCell cell: Typed<V1.Cell>, previous: Typed<V1.Cell>?) -> [ResourceAccess] {
    let spec = cell.spec
    let name = cell.metadata.name
    let values = spec.mounts.compactMap(ValueReference.init)
    var accesses: [ResourceAccess] = values.map { (.get, $0.kind.name, $0.name) }
    // It reads and writes the files, as a backup and a restore do.
    accesses += spec.mounts.compactMap(\.volume).map { (.exec, VolumeMount.kind, $0) }
    // It gets the clients of the others.
    let parent = ResourceName.parent(name) ?? ""
    if spec.replica == true {
      accesses.append((.exec, spec.pod == true ? V1.Pod.kind : V1.Deployment.kind, parent))
    }
    // It reads and writes the files of the other containers.
    if spec.mounts.contains(where: { $0.emptyDir != nil }) { accesses.append((.exec, V1.Cell.kind, parent)) }
    func commands(_ cell: Typed<V1.Cell>?) -> [[String]] { cell?.spec.services.compactMap(\.check.exec.nonEmpty) ?? [] }
    if !commands(cell).allSatisfy(commands(previous).contains) { accesses.append((.exec, V1.Cell.kind, name)) }
    if spec.autoRemove == true, previous?.spec.autoRemove != true { accesses.append((.delete, V1.Cell.kind, name)) }
    return accesses
  }
}
