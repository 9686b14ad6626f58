import ContainersSchema
import Control
import Gateway
import JSON
import Model

/// The volumes, secrets and configs that a machine or an agent uses. They are written as for a cell and its process.
public struct Dependencies: Sendable, Equatable {
  public let volumes: [VolumeMount]
  public let files: [ValueMount]
  /// By the name of the variable.
  public let variables: [String: ValueReference]

  public init(mounts: JSON?, environment: JSON?) {
    let mounts = V1.Cell.Spec(fields: [.mounts: mounts]).mounts
    volumes = mounts.compactMap(VolumeMount.init)
    files = mounts.compactMap(ValueMount.init)
    variables = V1.Process.Spec(fields: [.environment: environment]).environment.dictionary
      .compactMapValues(ValueReference.init)
  }

  /// Refuses what the schema cannot, in `spec.mounts`.
  public static func check(mounts: JSON?) throws(APIError) {
    let mounts = V1.Cell.Spec(fields: [.mounts: mounts]).mounts
    try VolumeMount.check(mounts, path: "spec.mounts")
    try ValueMount.check(mounts)
  }

  public var fileValues: [ValueReference] { files.map(\.reference) }
  /// Ordered by variable.
  public var variableValues: [ValueReference] { variables.sorted { $0.key < $1.key }.map(\.value) }
  public var values: [ValueReference] { fileValues + variableValues }

  public func resources(of owner: String) -> [ResourceKey] {
    values.map { $0.resource(of: owner) } + volumes.map { $0.resource(of: owner) }
  }

  /// A workload reads and writes the files of a volume, as a backup and a restore do.
  public var accesses: [ResourceAccess] {
    values.map { (.get, $0.kind.name, $0.name) } + volumes.map { (.exec, VolumeMount.kind, $0.name) }
  }

  /// What the workload of the view must wait for before it starts; `nil`: nothing.
  public func obstacle(in view: WorkloadView) -> Progress? {
    if case .missing(let reference) = values.version(in: view) {
      return Progress(phase: "Pending", waitingFor: reference)
    }
    return volumes.obstacle(in: view)
  }
}
