import ContainersSchema
import Control
import Linux
import Model

extension ProcessKind {
  /// The node rights that a process needs, by field. What its cell shares with the node was authorized with the cell.
  @Sendable static func rights(_ process: Typed<V1.Process>) -> [NodeRight.Request] {
    let spec = process.spec
    var requests: [NodeRight.Request] = []
    for (index, name) in spec.capabilities.enumerated() {
      requests.append(.init("spec.capabilities[\(index)]", .capability(name)))
    }
    for (index, name) in spec.setuidCapabilities.enumerated() {
      requests.append(.init("spec.setuidCapabilities[\(index)]", .capability(name)))
    }
    for limit in spec.limits.ulimits where ResourceLimit.Resource(name: limit.name)?.affectsNode == true {
      requests.append(.init("spec.limits.ulimits.\(limit.name)", .capability("SYS_RESOURCE")))
    }
    if spec.seccomp == .unconfined { requests.append(.init("spec.seccomp", .unconfined)) }
    return requests
  }
}
