import Control
import JSON
import Model

/// The specification of a deployment, validated and with every default filled in (schemas/deployment.json).
struct DeploymentSpec: WorkloadSpec {
  var replicas: Int
  var isStopped: Bool
  var template: ReplicaTemplate
  var cell: CellSpec
  /// The secrets and configs whose changes make a new revision.
  var references: [ValueReference]
  var surge: Int
  var minReady: Duration
  var timeout: Duration
  var rollsBack: Bool

  init(_ json: JSON) throws(APIError) {
    let schema = DeploymentKind.definition.schema
    try schema.validate(json, path: "spec")
    let spec = schema.fillingDefaults(json)
    replicas = Int(spec["replicas"]?.integerValue ?? 1)
    isStopped = spec.flag("stopped") ?? false
    template = ReplicaTemplate(json)
    cell = try DeploymentKind.checking("cell") { () throws(APIError) in try CellSpec(json["cell"] ?? [:]) }
    let process = try DeploymentKind.checking("process") { () throws(APIError) in
      try ProcessSpec(json["process"] ?? [:])
    }
    let reloads = json["process"]?["onChange"] == "reload"
    references = json["process"]?["onChange"] == "ignore" ? [] : process.references + (reloads ? [] : cell.references)
    let rollout = spec["rollout"] ?? [:]
    surge = Int(rollout["surge"]?.integerValue ?? 1)
    minReady = .milliseconds(rollout.quantity("minReady", .duration) ?? 0)
    timeout = .milliseconds(rollout.quantity("timeout", .duration) ?? 0)
    rollsBack = rollout["onFailure"] == "rollback"
  }
}

/// What replicas are made from: `cell` and `process` as they were declared.
struct ReplicaTemplate: Sendable, Equatable {
  /// The last part of the name of a replica's process.
  static let processName = "main"

  let json: JSON
  let fingerprint: String

  init(_ spec: JSON) {
    json = ["cell": spec["cell"] ?? [:], "process": spec["process"] ?? [:]]
    fingerprint = Fingerprint(json).text
  }

  /// The cell and the process of a replica.
  func resources(_ metadata: Metadata) -> (cell: Resource, process: Resource) {
    var (cell, process) = (json["cell"]?.objectValue ?? [:], json["process"]?.objectValue ?? [:])
    cell["replica"] = true
    // The deployment replaces its replicas one by one instead.
    if process["onChange"] == "restart" { process["onChange"] = nil }
    var probes = process["probes"]?.objectValue ?? [:]
    if probes["startup"] == nil, probes["readiness"] == nil,
      let port = cell["ports"]?.arrayValue?.first(where: { $0["protocol"] != "udp" })?["port"]
    {
      probes["readiness"] = ["tcp": port]
      process["probes"] = .object(probes)
    }
    var inside = metadata
    inside.name += "/" + Self.processName
    return (
      Resource(kind: "Cell", metadata: metadata, spec: .object(cell)),
      Resource(kind: "Process", metadata: inside, spec: .object(process))
    )
  }
}
