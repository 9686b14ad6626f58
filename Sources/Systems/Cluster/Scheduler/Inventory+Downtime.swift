import ContainersSchema
import Model

/// A replica that a drain has to stop before its successor starts.
struct Downtime: Sendable, Equatable {
  /// The replica's cell.
  var replica: ResourceKey
  var reason: String
}

extension Inventory {
  /// Returns the replicas on a node that a drain would stop before their successors start.
  ///
  /// Replicas of `everyNode` have no successor, and those that must stay with a host directory are not stopped.
  func downtime(ofDraining node: String) -> [Downtime] {
    var found: [Downtime] = []
    var seen: Set<ResourceKey> = []
    for key in (nodes[node]?.residents ?? []).sorted() where !seen.contains(key) {
      let together = group(of: key)
      seen.formUnion(together.keys)
      guard !isReplaceable(together), together.pins.isEmpty else { continue }
      for member in together.members where member.node == node && member.isMovableReplica {
        found.append(Downtime(replica: member.key, reason: downtimeReason(of: member, in: together)))
      }
    }
    return found.sorted { $0.replica < $1.replica }
  }

  private func downtimeReason(of replica: Workload, in group: Group) -> String {
    if let data = group.members.first(where: \.needs.keepsData) {
      return "the data of \(data.description) must be copied"
    }
    if group.members.contains(where: { $0.maker == replica.maker && $0.needs.writesToHost }) {
      return "it writes to a host directory"
    }
    let partner = group.members.first { $0.key != replica.key && ($0.maker != replica.maker || $0.isMovableReplica) }
    if let partner { return "it must stay on one node with \(partner.description)" }
    return "\(replica.origin) has rollout.surge: 0 or onNodeLoss: wait, may run to completion, or gets no new replica"
  }
}

extension Workload {
  /// Whether it is the cell of a replica that another node can take over.
  fileprivate var isMovableReplica: Bool {
    guard let maker, maker.kind != V1.Job.kind else { return false }
    return outer?.name == maker.name && onlyNode == nil && !isDeleting
  }
}
