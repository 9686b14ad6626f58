import Control
import JSON
import Model

/// Replicas of a program behind the same ports, each a cell with one process.
enum DeploymentKind {
  static let name = "Deployment"

  static let definition = {
    var definition = KindDefinition.embedded(
      name, plural: "deployments", singular: "deployment", shortNames: ["deploy"],
      summary: "Replicas of a program behind the same ports, each in a cell. A change replaces them one by one.",
      schema: schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"),
        PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("READY", "status.replicas.summary"),
        PrinterColumn("REVISION", "status.revision", .integer),
        PrinterColumn("AGE", "metadata.createdAt", .age),
        PrinterColumn("MESSAGE", "status.message"),
      ], validate: validate, rights: DeploymentTemplate.rights, consequence: DeploymentTemplate.consequence)
    definition.quotaFields = CellKind.definition.quotaFields.map { ($0.quota, "cell." + $0.path) }
    definition.hasOwnFiles = DeploymentTemplate.hasOwnFiles
    return definition
  }()

  /// With the schemas of cells and processes, without the fields that make no sense for a replica.
  private static var schema: [UInt8] {
    var schema = (try? JSON.parse(PackageResources.deployment_json))?.objectValue ?? [:]
    var properties = schema["properties"]?.objectValue ?? [:]
    for kind in [CellKind.definition, ProcessKind.definition] {
      var (part, fields) = (properties[kind.singular]?.objectValue, kind.schemaJSON["properties"]?.objectValue ?? [:])
      for field in ["replica", "pod", "autoRemove", "paused", "stopped"] + PodCell.ownFields { fields[field] = nil }
      part?["additionalProperties"] = false
      part?["properties"] = .object(fields)
      properties[kind.singular] = part.map { .object($0) }
    }
    schema["properties"] = .object(properties)
    return JSON.object(schema).bytes()
  }

  @Sendable private static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    try DeploymentTemplate.validate(resource, previous)
    try PodCell.check(mounts: resource.spec["cell"]?["mounts"], path: "spec.cell.mounts", of: nil)
  }
}

/// `cell` and `process` of a deployment, as they were declared.
struct DeploymentTemplate: ReplicaTemplate {
  static var definition: KindDefinition { DeploymentKind.definition }
  static let cellPath = "spec.cell"

  let json: JSON
  let fingerprint: String

  init(_ spec: JSON) {
    json = ["cell": spec["cell"] ?? [:], "process": spec["process"] ?? [:]]
    fingerprint = Fingerprint(json).text
  }

  var mayEnd: Bool { false }

  func parts(_ metadata: Metadata) -> [ReplicaPart] {
    var (cell, process) = (json["cell"]?.objectValue ?? [:], json["process"]?.objectValue ?? [:])
    cell["replica"] = true
    process.probeFirst(of: cell["ports"])
    return ReplicaPart.pair(metadata, cell: cell, process: process, paths: (Self.cellPath, "spec.process"))
  }

  func differences(from other: Self) -> [String] {
    ["cell", "process"].flatMap { part in JSON.differences(json[part], other.json[part]).map { "\(part).\($0)" } }
  }

  static func status(of replicas: [Replica]) -> JSONObject { [:] }
}
