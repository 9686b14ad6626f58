import ClusterSchema
import JSON
import Model
import Store
import System

/// A resource of the kind Node (schemas/node.json). Administrators declare labels and `spec`; the rest is reported.
public struct NodeRecord: Sendable, Equatable {
  public static let kind = V1.Node.kind
  /// The owner of all nodes. No user can have this name.
  public static let owner = "aether:cluster"

  public typealias Taint = V1.Node.Spec.Taint

  /// An amount of CPU, memory and workloads: the capacity of a node, or the allocated part of it.
  public struct Amounts: Sendable, Equatable {
    public var millicores: Int64
    public var memoryBytes: Int64
    /// The number of resources of all kinds.
    public var workloads: Int64

    public init(millicores: Int64 = 0, memoryBytes: Int64 = 0, workloads: Int64 = 0) {
      (self.millicores, self.memoryBytes, self.workloads) = (millicores, memoryBytes, workloads)
    }

    public var status: V1.NodeAmounts { .init(cpu: millicores, memory: memoryBytes, workloads: workloads) }
  }

  public let resource: Typed<V1.Node>

  public init(_ node: Typed<V1.Node>) { resource = node }

  /// Wraps a resource that can only be a node, such as one that was read by a node's key or listed by this kind.
  public init(_ resource: Resource) { self.resource = Typed(expecting: resource) }

  public static func key(_ name: String) -> ResourceKey { ResourceKey(owner: owner, kind: kind, name: name) }

  public var name: String { resource.metadata.name }
  private var spec: V1.Node.Spec { resource.spec }
  private var status: V1.Node.Status { resource.status }
  public var role: V1.Node.Status.Role? { status.role }
  public var isCordoned: Bool { spec.cordoned || isDraining || awaitsRecovery }
  /// Whether this is a connected worker that knows more than a restored store, and so takes no orders from it.
  public var awaitsRecovery: Bool { isConnected && status.awaitsRecovery }
  public var diskPressure: String? { status.diskPressure }
  /// The disk or memory pressure that keeps new workloads off the node, if there is any.
  public var shortage: (what: String, detail: String)? {
    status.diskPressure.map { ("low on disk space", $0) } ?? status.memoryPressure.map { ("low on memory", $0) }
  }
  /// The nodes that this node can reach through its tunnel.
  public var peers: [String] { status.overlay?.peers ?? [] }
  public var isDraining: Bool { spec.drain }
  public var taints: [Taint] { spec.taints + status.taints.map { Taint($0.json) } }

  /// The labels that the node reports, its name as ``Metadata/nodeLabel``, and the declared labels, which take
  /// precedence.
  public var labels: [String: String] {
    var labels = [Metadata.nodeLabel: name]
    for (name, value) in status.labels { labels[name] = value }
    return labels.merging(resource.metadata.labels) { $1 }
  }

  /// The kinds of resources that the node can run.
  public var kinds: [String] { status.kinds }
  /// Whether the node runs only whole pods, and no standalone cells or processes.
  public var runsOnlyReplicas: Bool { status.onlyReplicas }
  public var isConnected: Bool { status.connected }
  /// When ``isConnected`` last changed.
  public var since: Timestamp { status.since ?? resource.metadata.createdAt }

  /// Returns whether a workload that runs on every node, with this placement, should have a replica here.
  public func suits(_ placement: Placement) -> Bool {
    let runsWorkloads = role == .leader || role == .follower || role == .worker
    guard runsWorkloads, !resource.isDeleting, !isDraining else { return false }
    let isSelected = placement.node ?? name == name && placement.selector.matches(labels)
    return isSelected && taints.allSatisfy { $0.effect != .noExecute || placement.tolerates($0.key, value: $0.value) }
  }

  /// Returns why a node that ``suits(_:)`` a placement takes no new replica now, or `nil` if it takes one.
  public func obstacle(to placement: Placement) -> String? {
    guard isConnected else { return "unreachable" }
    let taint = taints.first { $0.effect == .noSchedule && !placement.tolerates($0.key, value: $0.value) }
    return shortage?.what ?? taint.map { "taint \($0.key)" }
  }

  /// The capacity that the node reports, with the overrides of `spec.capacity`.
  public var capacity: Amounts {
    let reported = status.capacity ?? .empty
    return Amounts(
      millicores: spec.capacity?.cpu ?? reported.cpu, memoryBytes: spec.capacity?.memory ?? reported.memory,
      workloads: spec.capacity?.workloads ?? reported.workloads)
  }
}

extension ResourceStore {
  /// Sets some fields of a node's status and keeps the others: the scheduler writes `phase`, `allocated` and `message`,
  /// and whoever speaks for the node writes the rest.
  ///
  /// - Parameter fields: `null` removes one.
  public func report(_ fields: V1.Node.Status, ofNode name: String) async throws(StoreError) {
    while true {
      let node = try await get(V1.Node.self, NodeRecord.key(name))
      var status = node.status
      if fields.has(.connected), fields[.connected] != status[.connected] { status.since = .now() }
      for field in fields.object.members { status.object[field.name] = field.value.isNull ? .none : .some(field.value) }
      do {
        try await updateStatus(node.key, expected: node.metadata.revision, status: status.json)
        return
      } catch {
        guard case .conflict = error else { throw error }
      }
    }
  }
}

extension V1.Node.Status {
  /// Whether reporting these fields would change the node.
  public func changes(_ node: Typed<V1.Node>) -> Bool {
    object.members.contains { node.untyped.status[$0.name] ?? .null != $0.value }
  }
}

extension DiskSpace {
  /// Returns a summary of how full the disk at `path` is, or `nil` while it has enough space.
  public static func pressure(at path: String) -> String? {
    DiskSpace(at: path).flatMap { $0.isUnderPressure ? $0.summary : nil }
  }
}
