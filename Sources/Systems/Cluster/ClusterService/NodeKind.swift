import ClusterAPI
import ClusterSchema
import Control
import JSON
import Model

/// A machine of the cluster.
enum NodeKind {
  /// On a removed control plane: why it can still use etcd.
  static let etcdAccessAnnotation = "aether/etcd-access"

  static let definition: KindDefinition = {
    var definition = KindDefinition.embedded(
      NodeRecord.kind, plural: "nodes", singular: "node", shortNames: ["no"],
      summary: "A host in the cluster that runs workloads.", schema: V1.Node.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("ROLE", "status.role"), PrinterColumn("WORKLOADS", "status.allocated.workloads", .integer),
        PrinterColumn("CPU", "status.allocated.cpu", .cpu), PrinterColumn("MEMORY", "status.allocated.memory", .bytes),
        PrinterColumn("VERSION", "status.version"), PrinterColumn("AGE", "metadata.createdAt", .age),
        PrinterColumn("ADDRESS", "status.address", isWide: true),
        PrinterColumn("TUNNELS", "status.overlay.peers", .list, isWide: true),
        PrinterColumn("MESSAGE", "status.message", isWide: true),
      ], validate: validate)
    definition.fixedOwner = NodeRecord.owner
    return definition
  }()

  @Sendable private static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    guard ResourceName.parent(resource.metadata.name) == nil else {
      throw .invalid("metadata.name", "has a /", accepted: "the name of a node")
    }
    for (index, taint) in Typed<V1.Node>(expecting: resource).spec.taints.enumerated() {
      for (field, text) in [("key", taint.key), ("value", taint.value)] {
        guard let text, !Labels.isValid(text, min: 1) else { continue }
        throw .invalid("spec.taints[\(index)].\(field)", "is \"\(text)\"", accepted: "A-Z, a-z, 0-9, -, _, ., /")
      }
    }
  }
}
