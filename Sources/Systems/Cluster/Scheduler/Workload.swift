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

  /// - Returns: `nil` for other kinds.
  init?(_ resource: Resource, _ kinds: KindRegistry) {
    guard let kind = kinds[resource.kind], case .node(let needsOf) = kind.site else { return nil }
    let (metadata, amounts) = (resource.metadata, kind.amounts?(resource.spec) ?? QuotaAmounts())
    (key, uid, node, needs) = (resource.key, metadata.uid, metadata.node, needsOf(resource))
    (millicores, memoryBytes) = (amounts[.cpu], amounts[.memory])
    // The gateway has validated it.
    placement = try? metadata.placement()
    (nests, isDeleting) = (kind.nests, resource.isDeleting)
    if let outerKind = kind.parentKind ?? (kind.nests ? kind.kind : nil), let name = ResourceName.parent(key.name) {
      outer = ResourceKey(owner: key.owner, kind: outerKind, name: name)
    }
    let words = metadata.annotations[Gateway.madeBy]?.split(separator: "/", maxSplits: 1) ?? []
    if words.count == 2, let makerKind = kinds[String(words[0])] {
      maker = ResourceKey(owner: key.owner, kind: makerKind.kind, name: String(words[1]))
    }
  }

  /// What it is tied to, or would be if that existed.
  var edges: [ResourceKey] { needs.ties + (outer.map { [$0] } ?? []) }
  /// Replicas share their ports.
  var portHolder: ResourceKey { maker ?? key }
  var description: String { "\(key.kind.lowercased()) \(key.name)" }
}

extension Resource {
  /// Its work is over, and must not be done again on another node.
  var hasEnded: Bool { kind == V1.Process.kind && (phase == "Completed" || phase == "Failed") }

  /// It has come as far as it will on its node.
  var isSettled: Bool {
    guard observedGeneration > 0, !["Pending", "Creating", "Starting", "Unknown"].contains(phase) else { return false }
    return phase != "Running" && phase != "Unready" && phase != "BackOff"
      || commonStatus.conditions[type: "Ready"]?.isTrue != false
  }
}
