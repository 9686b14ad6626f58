import ContainersSchema
import Control
import Gateway
import JSON
import Model

/// The volumes, secrets and configs that a machine or an agent uses. They are declared in the same way as for a cell
/// and its process.
public struct Dependencies: Sendable, Equatable {
  public let volumes: [VolumeMount]
  public let files: [ValueMount]
  /// The secrets and configs that environment variables refer to, by variable name.
  public let variables: [String: ValueReference]

  public init(mounts: JSON?, environment: JSON?) {
    let mounts = V1.Cell.Spec(fields: [.mounts: mounts]).mounts
    volumes = mounts.compactMap(VolumeMount.init)
    files = mounts.compactMap(ValueMount.init)
    variables = V1.Process.Spec(fields: [.environment: environment]).environment.dictionary
      .compactMapValues(ValueReference.init)
  }

  /// Validates `spec.mounts` beyond what the schema can check.
  public static func check(mounts: JSON?) throws(APIError) {
    let mounts = V1.Cell.Spec(fields: [.mounts: mounts]).mounts
    try VolumeMount.check(mounts, path: "spec.mounts")
    try ValueMount.check(mounts)
  }

  public var fileValues: [ValueReference] { files.map(\.reference) }
  /// The references of ``variables``, ordered by variable name.
  public var variableValues: [ValueReference] { variables.sorted { $0.key < $1.key }.map(\.value) }
  public var values: [ValueReference] { fileValues + variableValues }

  public func resources(of owner: String) -> [ResourceKey] {
    values.map { $0.resource(of: owner) } + volumes.map { $0.resource(of: owner) }
  }

  /// The permissions that using these resources needs. A volume needs `exec`, because a workload reads and writes its
  /// files, as a backup and a restore do.
  public var accesses: [ResourceAccess] {
    values.map { (.get, $0.kind.name, $0.name) } + volumes.map { (.exec, VolumeMount.kind, $0.name) }
  }

  /// Returns what the view's workload must wait for before it starts, or `nil` if it can start.
  public func obstacle(in view: WorkloadView) -> Progress? {
    if case .missing(let reference) = values.version(in: view) {
      return Progress(phase: "Pending", waitingFor: reference)
    }
    return volumes.obstacle(in: view)
  }
}
