import ContainersSchema
import Control
import JSON
import Model

/// Replicas of a program behind the same ports, each a cell with one process.
enum DeploymentKind {

  static let definition = {
    var definition = KindDefinition.embedded(
      V1.Deployment.kind, plural: "deployments", singular: "deployment", shortNames: ["deploy"],
      summary: "Replicas of a program behind the same ports, each in a cell, with rolling updates.",
      schema: V1.Deployment.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"),
        PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("READY", "status.replicas.summary"),
        PrinterColumn("REVISION", "status.revision", .integer),
        PrinterColumn("AGE", "metadata.createdAt", .age),
        PrinterColumn("MESSAGE", "status.message"),
      ], validate: validate, rights: DeploymentTemplate.rights, consequence: DeploymentTemplate.consequence)
    definition.quotaFields = CellKind.definition.quotaFields.map { ($0.quota, "cell." + $0.path) }
    definition.replacesReplicas = DeploymentTemplate.replacesReplicas
    definition.hasOwnFiles = DeploymentTemplate.hasOwnFiles
    definition.trashKeepsDefinition = true
    definition.writtenHostPaths = DeploymentTemplate.writtenHostPaths
    definition.readHostPaths = DeploymentTemplate.readHostPaths
    definition.resolveReferences = DeploymentTemplate.resolveReferences
    return definition
  }()

  @Sendable private static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    try DeploymentTemplate.validate(resource, previous)
    let deployment = Typed<V1.Deployment>(expecting: resource)
    try PodCell.check(mounts: deployment.spec.cell?.mounts ?? [], path: "spec.cell.mounts", of: nil)
  }
}

/// `cell` and `process` of a deployment, as they were declared.
struct DeploymentTemplate: ReplicaTemplate {
  typealias Kind = V1.Deployment

  static var definition: KindDefinition { DeploymentKind.definition }
  static let cellPath = "spec.cell"

  let json: JSON
  let fingerprint: String

  init(_ spec: JSON) {
    let spec = V1.Deployment.Spec(spec)
    json = V1.Deployment.Spec(cell: spec.cell ?? .empty, process: spec.process ?? .empty).json
      .with(["replicaVolumes": spec[.replicaVolumes]])
    fingerprint = Fingerprint(json).text
  }

  var mayEnd: Bool { false }
  var mounts: [V1.Cell.Spec.Mount] { V1.Deployment.Spec(json).cell?.mounts ?? [] }

  func parts(_ metadata: Metadata) -> [ReplicaPart] {
    let template = V1.Deployment.Spec(json)
    var cell = V1.Cell.Spec(template[.cell])
    var process = V1.Process.Spec(template[.process])
    cell.replica = true
    process.probeFirst(of: cell.ports)
    return ReplicaPart.pair(metadata, cell: cell, process: process, paths: (Self.cellPath, "spec.process"))
  }

  func differences(from other: Self) -> [String] {
    ["cell", "process"].flatMap { part in JSON.differences(json[part], other.json[part]).map { "\(part).\($0)" } }
      + (json["replicaVolumes"] == other.json["replicaVolumes"] ? [] : ["replicaVolumes"])
  }

  static func status(of replicas: [Replica]) -> JSONObject { [:] }
}
