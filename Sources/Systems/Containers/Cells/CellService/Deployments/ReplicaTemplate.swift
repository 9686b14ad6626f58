import ContainersSchema
import Control
import JSON
import Model
import NodeAPI

/// What the replicas of a kind are made from: the part of its specification whose change begins a revision.
///
/// Kinds with a template share everything else: replicas, rollouts, history and ports.
protocol ReplicaTemplate: Sendable, Equatable {
  associatedtype Kind: ResourceKind where Kind.Spec: ReplicatedSpec, Kind.Status: ReplicatedStatus

  static var definition: KindDefinition { get }
  /// The place of the fields of a replica's cell in the specification, such as `spec.cell`.
  static var cellPath: String { get }

  /// - Parameter spec: a whole specification, or ``json``.
  init(_ spec: JSON)
  var json: JSON { get }
  var fingerprint: String { get }
  /// Its programs are not meant to run for ever, so an earlier revision is no substitute for one that fails.
  var mayEnd: Bool { get }
  /// The mounts of all containers, as they were declared.
  var mounts: [V1.Cell.Spec.Mount] { get }

  /// The cells and processes of a replica, each after the cell that it is in.
  func parts(_ metadata: Metadata) -> [ReplicaPart]
  /// The fields that differ, such as `cell.root`.
  func differences(from other: Self) -> [String]
  /// What the status tells about replicas beyond their numbers.
  static func status(of replicas: [Replica]) -> JSONObject
}

/// A cell or process of a replica.
struct ReplicaPart {
  var resource: Resource
  /// The place of its fields in the specification that it is made from, such as `spec.process`.
  var path: String
  /// The secrets and configs whose changes make a new revision.
  var references: [ValueReference] = []

  /// The part as a cell, or `nil` if it is a process.
  var cell: Typed<V1.Cell>? { Typed(resource) }
  /// The part as a process, or `nil` if it is a cell.
  var process: Typed<V1.Process>? { Typed(resource) }

  /// A cell and the process in it. They are replaced with their replica when a value changes, instead of restarted.
  static func pair(
    _ metadata: Metadata, cell: V1.Cell.Spec, process: V1.Process.Spec, paths: (cell: String, process: String)
  )
    -> [ReplicaPart]
  {
    var (process, inside) = (process, metadata)
    let onChange = process.onChange ?? .restart
    if onChange == .restart { process.onChange = nil }
    inside.name += "/" + Replica.processName
    let variables = process.environment.sorted { $0.name < $1.name }.compactMap { ValueReference($0.value) }
    let files = onChange == .reload ? [] : cell.mounts.compactMap(ValueReference.init)
    return [
      ReplicaPart(resource: Resource(kind: V1.Cell.kind, metadata: metadata, spec: cell.json), path: paths.cell),
      ReplicaPart(
        resource: Resource(kind: V1.Process.kind, metadata: inside, spec: process.json), path: paths.process,
        references: onChange == .ignore ? [] : variables + files),
    ]
  }

  /// Returns the path that a field of this part has in the spec of its deployment or pod.
  func pathInTemplate(of field: String) -> String {
    guard field.hasPrefix("spec.") else { return field }
    var relativePath = field.trimmingPrefix("spec.")
    // A container of a pod has the fields of `root` beside its other fields.
    if path.hasSuffix("]") {
      relativePath = relativePath == "root.mode" ? "readOnly" : relativePath.trimmingPrefix("root.")
    }
    return "\(path).\(relativePath)"
  }
}

extension ReplicaTemplate {
  /// The label of all that replicas consist of; its value is the name of the deployment or pod.
  static var label: String { "aether/" + definition.singular }

  /// The replica with the longest name that it can have.
  static func parts(of resource: Resource) -> [ReplicaPart] {
    Self(resource.spec).ownParts(
      Metadata(name: resource.metadata.name + "/v1000000-200", owner: resource.metadata.owner))
  }
}

extension V1.Process.Spec {
  /// Makes a process without a probe of its readiness ready when the first published TCP port accepts connections.
  mutating func probeFirst(of ports: [V1.Cell.Spec.Port]) {
    guard !decidesReadiness, let port = ports.first(where: { $0.protocol != .udp && $0.ports.count == 1 })?.port else {
      return
    }
    var probes = probes ?? .empty
    probes.readiness = .init(tcp: port)
    self.probes = probes
  }

  /// Whether a process says itself when it takes clients.
  var decidesReadiness: Bool {
    probes?.startup != nil || probes?.readiness != nil || probes?.holdClients == false
  }
}

extension JSON {
  /// The names of the members in which two objects differ.
  static func differences(_ left: JSON?, _ right: JSON?) -> [String] {
    Set([left, right].flatMap { $0?.objectValue?.names ?? [] }).sorted().filter { left?[$0] != right?[$0] }
  }
}
