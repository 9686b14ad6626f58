import ContainersSchema
import Model
import Node

/// The cell, machine or agent that mounts a volume.
public struct VolumeUser: Sendable, Equatable {
  /// The label that holds `KIND/NAME` on a node's cell that runs something other than a declared cell, such as a
  /// machine.
  public static let label = "volumeUser"

  public let kind: String
  public let name: String

  public init(_ key: ResourceKey) {
    kind = key.kind
    name = key.name
  }

  public init(_ cell: CellConfiguration) {
    let parts = cell.labels[Self.label]?.split(separator: "/", maxSplits: 1).map(String.init) ?? []
    kind = parts.count == 2 ? parts[0] : V1.Cell.kind
    name = parts.count == 2 ? parts[1] : cell.name
  }

  public var isCell: Bool { kind == V1.Cell.kind }

  /// The kind and name for use in messages, such as `machine dev`.
  public var title: String { "\(kind.lowercased()) \(name)" }

  /// Returns the key of the resource that this user stands for.
  public func key(owner: String) -> ResourceKey { ResourceKey(owner: owner, kind: kind, name: name) }

  /// Returns the name under which this user writes to volumes. All cells of one workload count as one writer.
  ///
  /// - Parameter workload: The outermost resource that the user is part of. Cells, pods and deployments of an owner
  ///   never share a name, so the name identifies it.
  public func writerName(in workload: ResourceKey) -> String { isCell ? workload.name : title }

  /// Stores this user in the labels of a cell, from which a restarted daemon learns who is using the volume.
  public func mark(_ cell: inout CellConfiguration) { cell.labels[Self.label] = "\(kind)/\(name)" }
}

extension Metadata {
  /// The annotation of a volume that lists the pods and deployments that have written to it, each as `NAME=REPLICAS`
  /// with its number of replicas when it first did. The daemon maintains it.
  public static let volumeWritersAnnotation = "aether/writers"
}
