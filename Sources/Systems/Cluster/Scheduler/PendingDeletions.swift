import ClusterSchema
import Model

/// Collects the deleted resources that have left the store while their node was unreachable. The node's status lists
/// them until it returns and removes them.
struct PendingDeletions {
  typealias Entry = V1.Node.Status.PendingDeletion

  /// The most that a status lists. It keeps the latest.
  static let countMax = 500

  /// The entries that may not be in the status of their node yet, by node.
  private var unreported: [String: [Entry]] = [:]

  /// Records resources that were removed together. Their parts and the replicas of pods are left out, since nobody has
  /// asked for their deletion.
  mutating func add(_ removed: [Workload], at now: Timestamp) {
    let keys = Set(removed.map(\.key))
    for workload in removed where workload.maker == nil {
      guard let node = workload.node, workload.outer.map(keys.contains) != true else { continue }
      let key = workload.key
      let entry = Entry(id: workload.uid, kind: key.kind, name: key.name, owner: key.owner, since: now)
      unreported[node, default: []].append(entry)
    }
  }

  /// Returns the list that a node's status should have, or `nil` if it should have none.
  mutating func entries(of node: Typed<V1.Node>) -> [Entry]? {
    let name = node.metadata.name
    guard !node.status.connected else {
      unreported[name] = nil
      return nil
    }
    let stored = node.status.pendingDeletions
    let storedIDs = Set(stored.map(\.id))
    let added = (unreported[name] ?? []).filter { !storedIDs.contains($0.id) }.suffix(Self.countMax)
    // They are kept until the status is seen to have them, since its write may fail.
    unreported[name] = added.isEmpty ? nil : Array(added)
    let all = Array((stored + added).suffix(Self.countMax))
    return all.isEmpty ? nil : all
  }
}
