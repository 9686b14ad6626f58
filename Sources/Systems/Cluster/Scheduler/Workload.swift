import CommonSchema
import ContainersSchema
import Gateway
import JSON
import Model

/// What the scheduler knows of a resource of a kind that runs on nodes.
struct Workload: Sendable, Equatable {
  var key: ResourceKey
  var uid: String
  var node: String?
  var needs: NodeNeeds
  var millicores: Int64
  var memoryBytes: Int64
  var placement: Placement?
  /// The resource that it is inside of, if that exists.
  var outer: ResourceKey?
  /// Whether it could be inside another resource of its own kind, as a cell can.
  var nests: Bool
  /// The pod, deployment or job that made it.
  var maker: ResourceKey?
  var isDeleting: Bool
  /// Those of its ties that may span nodes.
  var networks: [ResourceKey]
  var isLeaving: Bool
  var onlyNode: String?
  /// Until it is placed: the node of the replica that it succeeds.
  var home: String?

  /// - Returns: `nil` for other kinds.
  init?(_ resource: Resource, _ kinds: KindRegistry) {
    guard let kind = kinds[resource.kind], case .node(let needsOf) = kind.site else { return nil }
    let (metadata, amounts) = (resource.metadata, kind.amounts?(resource.spec) ?? QuotaAmounts())
    (key, uid, node, needs) = (resource.key, metadata.uid, metadata.node, needsOf(resource))
    (millicores, memoryBytes) = (amounts[.cpu], amounts[.memory])
    // The gateway has validated it.
    placement = try? metadata.placement()
    (nests, isDeleting) = (kind.nests, resource.isDeleting)
    networks = needs.ties.filter { kinds[$0.kind]?.keepsUsersTogether != nil }
    isLeaving = metadata.isLeaving
    onlyNode = metadata.onlyNode
    home = metadata.node == nil ? metadata.homeNode : nil
    outer = kind.container(of: key)
    maker = kinds.maker(of: resource)
  }

  /// What it is tied to, or would be if that existed.
  var edges: [ResourceKey] { needs.ties + (outer.map { [$0] } ?? []) }
  /// Replicas share their ports.
  var portHolder: ResourceKey { maker ?? key }
  var description: String { "\(key.kind.lowercased()) \(key.name)" }
  /// Describes the resource on which its placement is declared.
  var origin: String { maker.map { "\($0.kind.lowercased()) \($0.name)" } ?? description }
}

extension Resource {
  /// Its work is over, and must not be done again on another node.
  var hasEnded: Bool { kind == V1.Process.kind && (phase == "Completed" || phase == "Failed") }

  /// The status of a job's run whose node was lost; `nil` for other resources. It may have done its work there, so the job
  /// decides whether another attempt follows.
  func lostRun(at now: Timestamp) -> JSON? {
    guard let process = Typed<V1.Process>(self), metadata.annotations[Gateway.madeBy]?.hasPrefix("job/") == true,
      let node = metadata.node
    else { return nil }
    let message = "its node \(node) was lost; how it ended is unknown"
    var status = process.status
    status.phase = "Failed"
    status.observedGeneration = metadata.generation
    status.reason = "Lost"
    status.message = message
    status.lastExit = .init(reason: .lost, summary: "Lost", finishedAt: now, message: message)
    return status.json
  }

  /// It has come as far as it will on its node.
  var isSettled: Bool {
    guard observedGeneration > 0, !["Pending", "Creating", "Starting", "Unknown"].contains(phase) else { return false }
    return phase != "Running" && phase != "Unready" && phase != "BackOff"
      || commonStatus.conditions[type: "Ready"]?.isTrue != false
  }
}
