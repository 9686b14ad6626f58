import ContainersSchema
import Model
import Node

/// The rules for `propagation` in `spec.mounts`.
enum MountPropagation {
  static func of(_ mount: V1.Cell.Spec.Mount) -> Exposure.Bind.Propagation {
    switch mount.propagation {
    case .rslave: .fromNode
    case .rshared: .both
    default: .none
    }
  }

  /// Refuses a propagation that cannot work, or that would put the cell's other mounts on the node.
  static func check(_ mounts: [V1.Cell.Spec.Mount], path: String = "spec.mounts", isInMachine: Bool) throws(APIError) {
    for (index, mount) in mounts.enumerated() where of(mount) != .none {
      let field = "\(path)[\(index)].propagation"
      if isInMachine {
        throw .invalid(field, "is not possible in a machine", accepted: "rprivate, or isolation: namespaces")
      }
      let outer = mount.target.split(separator: "/")
      let inner = mounts.firstIndex { other in
        let parts = other.target.split(separator: "/")
        return parts.count > outer.count && parts.starts(with: outer)
      }
      if let inner, of(mount) == .both {
        throw .invalid(
          field, "is rshared, so {} would be mounted on the node too", otherFields: ["\(path)[\(inner)]"],
          accepted: "rslave, or no other mount inside this one")
      }
    }
  }

  /// Checks the containers of a pod in a machine. By themselves, they do not know how their pod is isolated.
  static func check(_ pod: V1.Pod.Spec) throws(APIError) {
    guard V1.Cell.Spec(pod.json).isolation == .machine else { return }
    for (index, container) in pod.initContainers.enumerated() {
      try check(container.mounts, path: "spec.initContainers[\(index)].mounts", isInMachine: true)
    }
    for (index, container) in pod.containers.enumerated() {
      try check(container.mounts, path: "spec.containers[\(index)].mounts", isInMachine: true)
    }
  }
}
