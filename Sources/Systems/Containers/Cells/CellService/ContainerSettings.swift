import ContainersSchema
import Linux
import Model
import Node

/// The settings of a cell that has `container: true`.
struct ContainerSettings: Sendable, Equatable {
  /// The fields that are only valid together with `container`.
  static let fields: [V1.Cell.Spec.Field] = [.hasInit, .noNewPrivileges, .privileged, .strictReadOnly]

  let hasInit: Bool
  let isPrivileged: Bool
  let allowsNewPrivileges: Bool
  let hasScratch: Bool

  /// Returns `nil` if the cell is not a container.
  init?(_ spec: V1.Cell.Spec) {
    guard spec.container == true else { return nil }
    hasInit = spec.hasInit == true
    isPrivileged = spec.privileged == true
    hasScratch = spec.strictReadOnly != true
    // Without a user namespace, a set-user-id program would make a process root on the node.
    allowsNewPrivileges = spec.noNewPrivileges != true && (spec.namespaces.user || isPrivileged)
  }

  static func check(_ spec: V1.Cell.Spec) throws(APIError) {
    for field in fields + [.container] where spec[field] == true {
      if spec.root.image == nil {
        throw .invalid("spec.\(field.rawValue)", "needs {}", otherFields: ["spec.root.image"])
      }
      if spec.container != true {
        throw .invalid("spec.\(field.rawValue)", "needs {}", otherFields: ["spec.container"])
      }
    }
    // The node's root cannot create files in the directories of a pod that has a user namespace.
    if spec.privileged == true, spec.namespaces.user, let index = spec.mounts.firstIndex(where: { $0.emptyDir != nil })
    {
      throw .invalid(
        "spec.mounts[\(index)].emptyDir", "cannot be written by a privileged container",
        accepted: "namespaces.user: false for the pod")
    }
  }

  func apply(to cell: inout CellConfiguration) throws(NodeError) {
    cell.isContainer = true
    cell.hasInit = hasInit
    cell.allowsNewPrivileges = allowsNewPrivileges
    cell.exposure.hasScratch = hasScratch
    cell.exposure.hasEngineFiles = true
    guard isPrivileged else { return }
    cell.exposure.isPrivileged = true
    cell.capabilities.formIntersection(.effective)
    do { cell.devices = try CellDevice.allOnHost() + cell.devices } catch {
      throw NodeError(error, step: "list devices")
    }
  }
}
