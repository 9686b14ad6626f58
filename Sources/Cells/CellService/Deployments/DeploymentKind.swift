import Control
import JSON
import Model

/// Replicas of a program behind the same ports, each a cell with one process.
enum DeploymentKind {
  static let name = "Deployment"
  /// Of `cell` and `process` together; the status keeps them for several revisions.
  static let templateBytesMax = 128 << 10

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
      ], validate: validate, rights: rights, consequence: consequence)
    definition.quotaFields = CellKind.definition.quotaFields.map { ($0.quota, "cell." + $0.path) }
    return definition
  }()

  /// With the schemas of cells and processes, without the fields that make no sense for a replica.
  private static var schema: [UInt8] {
    var schema = (try? JSON.parse(PackageResources.deployment_json))?.objectValue ?? [:]
    var properties = schema["properties"]?.objectValue ?? [:]
    for kind in [CellKind.definition, ProcessKind.definition] {
      var (part, fields) = (properties[kind.singular]?.objectValue, kind.schemaJSON["properties"]?.objectValue ?? [:])
      for field in ["replica", "pod", "autoRemove", "paused", "stopped"] { fields[field] = nil }
      part?["additionalProperties"] = false
      part?["properties"] = .object(fields)
      properties[kind.singular] = part.map { .object($0) }
    }
    schema["properties"] = .object(properties)
    return JSON.object(schema).bytes()
  }

  /// The replica with the longest name that it can have.
  static func replica(of resource: Resource) -> (cell: Resource, process: Resource) {
    ReplicaTemplate(resource.spec).resources(
      Metadata(name: resource.metadata.name + "/v1000000-200", owner: resource.metadata.owner))
  }

  /// Gives the errors of a cell's or process's specification their place in that of the deployment.
  static func checking<Value>(_ part: String, _ body: () throws(APIError) -> Value) throws(APIError) -> Value {
    do { return try body() } catch var error {
      error.field = error.field?.replacing("spec.", with: "spec.\(part).", maxReplacements: 1)
      error.message = error.message.replacing("spec.", with: "spec.\(part).")
      throw error
    }
  }

  @Sendable private static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    let spec = try DeploymentSpec(resource.spec)
    let (cell, process) = replica(of: resource)
    guard ResourceName.isValid(process.metadata.name) else {
      throw .invalid("metadata.name", "is too long for the names of its replicas", accepted: "a shorter name")
    }
    try checking("cell") { () throws(APIError) in try CellKind.validate(cell, nil) }
    try checking("process") { () throws(APIError) in
      try ProcessKind.validate(process, nil)
      try ProcessKind.requireProgram(process.spec, cell: cell.spec)
    }
    if let old = previous.flatMap({ try? DeploymentSpec($0.spec) }), !old.isStopped, !spec.isStopped {
      for (index, port) in spec.cell.publishedPorts.map(\.host).enumerated()
      where old.cell.publishedPorts.contains(where: { $0.host != port && $0.host.overlaps(port) }) {
        throw .invalid(
          "spec.cell.ports[\(index)].hostAddress", "overlaps the address at which the running replicas listen",
          accepted: "this change after `aether stop \(resource.metadata.name)`")
      }
    }
    guard spec.timeout > spec.minReady else {
      throw .invalid("spec.rollout.timeout", "is not longer than spec.rollout.minReady", accepted: "a longer time")
    }
    let size = spec.template.json.bytes().count
    guard size <= templateBytesMax else {
      throw .invalid(
        "spec.process", "has \(size) bytes together with spec.cell",
        accepted: "up to \(templateBytesMax) bytes; longer texts in a Config")
    }
  }

  @Sendable private static func rights(_ resource: Resource) -> [NodeRight.Request] {
    let (cell, process) = replica(of: resource)
    return [("cell", CellKind.rights(cell)), ("process", ProcessKind.rights(process))].flatMap { part, requests in
      requests.map { .init("spec.\(part)" + $0.field.dropFirst("spec".count), $0.right) }
    }
  }

  @Sendable private static func consequence(_ resource: Resource, _ previous: Resource) -> String? {
    guard let new = try? DeploymentSpec(resource.spec), let old = try? DeploymentSpec(previous.spec) else { return nil }
    if new.isStopped { return old.isStopped ? nil : "its replicas stop" }
    if old.isStopped { return "its replicas start" }
    if new.template.fingerprint != old.template.fingerprint { return "a new revision replaces its replicas one by one" }
    return new.replicas == old.replicas ? nil : "it goes from \(old.replicas) to \(new.replicas) replicas"
  }
}
