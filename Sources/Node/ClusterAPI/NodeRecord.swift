import JSON
import Model
import Store
import System

/// A resource of the kind Node (schemas/node.json). Administrators declare labels and `spec`; the rest is reported.
public struct NodeRecord: Sendable, Equatable {
  public static let kind = "Node"
  /// The owner of all nodes. No user can have this name.
  public static let owner = "aether:cluster"

  public struct Taint: Sendable, Equatable {
    public enum Effect: String, Sendable { case preferNoSchedule, noSchedule, noExecute }

    public var key: String
    public var value: String?
    public var effect: Effect
  }

  /// What a node offers, or what is taken of that.
  public struct Amounts: Sendable, Equatable {
    public var millicores: Int64
    public var memoryBytes: Int64
    /// Resources of every kind.
    public var workloads: Int64

    public init(millicores: Int64 = 0, memoryBytes: Int64 = 0, workloads: Int64 = 0) {
      (self.millicores, self.memoryBytes, self.workloads) = (millicores, memoryBytes, workloads)
    }

    init(_ json: JSON?) {
      self.init(
        millicores: (json?["cpu"]).whole, memoryBytes: (json?["memory"]).whole, workloads: (json?["workloads"]).whole)
    }

    public var json: JSON {
      ["cpu": .integer(millicores), "memory": .integer(memoryBytes), "workloads": .integer(workloads)]
    }
  }

  public let resource: Resource

  public init(_ resource: Resource) { self.resource = resource }

  public static func key(_ name: String) -> ResourceKey { ResourceKey(owner: owner, kind: kind, name: name) }

  public var name: String { resource.metadata.name }
  public var isCordoned: Bool { resource.spec["cordoned"] == true || isDraining || awaitsRecovery }
  /// A worker that knows more than a restored store, and takes no orders from it.
  public var awaitsRecovery: Bool { isConnected && resource.status["awaitsRecovery"] == true }
  public var diskPressure: String? { resource.status["diskPressure"]?.stringValue }
  public var isDraining: Bool { resource.spec["drain"] == true }

  public var taints: [Taint] {
    (resource.spec["taints"].items + resource.status["taints"].items).map {
      Taint(
        key: $0["key"].text, value: $0["value"]?.stringValue,
        effect: Taint.Effect(rawValue: $0["effect"].text) ?? .noSchedule)
    }
  }

  /// Those that the node reports, its name as ``Metadata/nodeLabel``, and the declared ones, which take precedence.
  public var labels: [String: String] {
    var labels = [Metadata.nodeLabel: name]
    for label in resource.status["labels"]?.objectValue?.members ?? [] { labels[label.name] = label.value.stringValue }
    return labels.merging(resource.metadata.labels) { $1 }
  }

  /// The kinds that it can run.
  public var kinds: [String] { resource.status["kinds"].items.compactMap(\.stringValue) }
  /// It runs pods as a whole and nothing else of their kinds: no cell or process of its own.
  public var runsOnlyReplicas: Bool { resource.status["onlyReplicas"] == true }
  public var isConnected: Bool { resource.status["connected"] == true }
  /// When ``isConnected`` last changed.
  public var since: Timestamp { Timestamp(resource.status["since"].text) ?? resource.metadata.createdAt }

  /// What the node reports, unless `spec.capacity` says otherwise.
  public var capacity: Amounts {
    var amounts = Amounts(resource.status["capacity"])
    let declared = resource.spec["capacity"]
    amounts.millicores = declared?.quantity("cpu", .cpu) ?? amounts.millicores
    amounts.memoryBytes = declared?.quantity("memory", .bytes) ?? amounts.memoryBytes
    amounts.workloads = declared?["workloads"]?.integerValue ?? amounts.workloads
    return amounts
  }
}

extension ResourceStore {
  /// Sets some fields of a node's status and keeps the others: the scheduler writes `phase`, `allocated` and `message`,
  /// and whoever speaks for the node writes the rest.
  ///
  /// - Parameter fields: `null` removes one.
  public func report(_ fields: JSONObject, ofNode name: String) async throws(StoreError) {
    while true {
      let node = try await get(NodeRecord.key(name))
      var status = node.status.objectValue ?? [:]
      if let isConnected = fields["connected"], isConnected != status["connected"] {
        status["since"] = .string(Timestamp.now().description)
      }
      for field in fields.members { status[field.name] = field.value.isNull ? .none : .some(field.value) }
      do {
        try await updateStatus(node.key, expected: node.metadata.revision, status: .object(status))
        return
      } catch {
        guard case .conflict = error else { throw error }
      }
    }
  }
}

extension DiskSpace {
  /// How full a disk is; `nil` while it has enough space.
  public static func pressure(at path: String) -> String? {
    DiskSpace(at: path).flatMap { $0.isUnderPressure ? $0.summary : nil }
  }
}
