import Control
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
    for (index, mount) in (spec["mounts"]?.arrayValue ?? []).enumerated() {
      guard let path = mount["source"]?.stringValue else { continue }
      let isModest = mount["mode"] != "readWrite" && mount["keepOwners"] != true
      requests.append(.init("spec.mounts[\(index)].source", .path(path, isModest: isModest)))
    }
    for (index, port) in (spec["ports"]?.arrayValue ?? []).enumerated() {
      if let number = port["hostPort"]?.integerValue.flatMap({ UInt16(exactly: $0) }) {
        requests.append(.init("spec.ports[\(index)].hostPort", .port(number)))
      }
      if let address = port["hostAddress"]?.stringValue, !address.hasPrefix("127."), address != "::1" {
        requests.append(.init("spec.ports[\(index)].hostAddress", .address(address)))
      }
    }
    return requests
  }
}
