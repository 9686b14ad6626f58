import Control
import Linux
import Model

extension ProcessKind {
  /// The node rights that a process needs, by field. What its cell shares with the node was authorized with the cell.
  @Sendable static func rights(_ resource: Resource) -> [NodeRight.Request] {
    let spec = resource.spec
    var requests: [NodeRight.Request] = []
    for (index, name) in (spec["capabilities"]?.arrayValue ?? []).enumerated() {
      requests.append(.init("spec.capabilities[\(index)]", .capability(name.stringValue ?? "")))
    }
    for limit in spec["limits"]?["ulimits"]?.objectValue?.members ?? []
    where ResourceLimit.Resource(name: limit.name)?.affectsNode == true {
      requests.append(.init("spec.limits.ulimits.\(limit.name)", .capability("SYS_RESOURCE")))
    }
    if spec["seccomp"] == "unconfined" { requests.append(.init("spec.seccomp", .unconfined)) }
    return requests
  }
}
