import NodeAPI
import Control
import Gateway
import JSON
import Model

extension CellKind {
  /// The node rights that a cell needs, by field. Only declared fields count: defaults need no rights.
  @Sendable static func rights(_ resource: Resource) -> [NodeRight.Request] {
    let spec = resource.spec
    var requests: [NodeRight.Request] = []
    for member in spec["namespaces"]?.objectValue?.members ?? [] where member.value == false {
      requests.append(.init("spec.namespaces.\(member.name)", .namespace(member.name)))
    }
    if spec["daemon"] == true { requests.append(.init("spec.daemon", .unconfined)) }
    let root = spec["root"]
    if let path = root?["path"]?.stringValue, path != "/" {
      // With its own root, the cell's user 0 owns what the node's root owns.
      requests.append(.init("spec.root.path", .path(path, isModest: false)))
    } else if root?["mode"] == "readWrite" {
      requests.append(.init("spec.root.mode", .path("/", isModest: false)))
    } else if root?["mode"] == "overlay", root?["image"] == nil {
      requests.append(.init("spec.root.mode", .overlay))
    }
    requests += NodeRight.requests(ofMountsAndPorts: spec)
    return requests + KernelAccess(spec).rights
  }
}

extension CellService {
  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    guard kinds.contains(where: { $0.definition.kind == resource.kind }) else { return [] }
    let (spec, name) = (resource.spec, resource.metadata.name)
    let values = (spec["mounts"]?.arrayValue ?? []) + (spec["environment"]?.objectValue?.members ?? []).map(\.value)
    var accesses: [ResourceAccess] = values.compactMap(ValueReference.init).map { (.get, $0.kind.name, $0.name) }
    // It reads and writes the files, as a backup and a restore do.
    accesses += (spec["mounts"]?.arrayValue ?? []).compactMap(VolumeMount.init).map {
      (.exec, VolumeMount.kind, $0.name)
    }
    // It gets the clients of the others.
    let parent = ResourceName.parent(name) ?? ""
    if spec["replica"] == true {
      accesses.append((.exec, spec["pod"] == true ? PodKind.name : DeploymentKind.name, parent))
    }
    // It reads and writes the files of the other containers.
    if spec["mounts"].items.contains(where: { $0["emptyDir"] != nil }) { accesses.append((.exec, "Cell", parent)) }
    func commands(_ spec: JSON?) -> [JSON] { (spec?["services"]?.arrayValue ?? []).compactMap { $0["check"]?["exec"] } }
    if !commands(spec).allSatisfy({ commands(previous?.spec).contains($0) }) { accesses.append((.exec, "Cell", name)) }
    if spec["autoRemove"] == true, previous?.spec["autoRemove"] != true { accesses.append((.delete, "Cell", name)) }
    return accesses
  }
}
