import Model

/// Tracks which networks can span nodes, and on which nodes their members are.
struct NetworkTopology: Sendable {
  /// The networks that are declared to stay on one node.
  var local: Set<ResourceKey> = []
  /// For each node, the nodes to which its tunnel works. No set is empty.
  var peers: [String: Set<String>] = [:]
  /// The nodes that cannot have a tunnel.
  var isolated: Set<String> = []
  /// The networks that were joined from nodes without a tunnel between them. They stay here until their members are on
  /// one node.
  private var partitioned: Set<ResourceKey> = []
  /// For each network, the number of its members on each node.
  private var counts: [ResourceKey: [String: Int]] = [:]
  /// For each network, the number of its members that have a fixed address.
  private var fixedAddresses: [ResourceKey: Int] = [:]

  /// Adds a workload to the counts or removes it.
  ///
  /// - Parameter sign: 1 to add the workload, and -1 to remove it.
  mutating func count(_ workload: Workload, _ sign: Int) {
    func add(to count: inout Int?) { count = count == -sign ? nil : (count ?? 0) + sign }
    for network in workload.networks {
      if workload.needs.hasFixedAddress { add(to: &fixedAddresses[network]) }
      guard let node = workload.node else { continue }
      add(to: &counts[network, default: [:]][node])
      if counts[network]?.isEmpty == true { counts[network] = nil }
    }
  }

  /// Records that a workload which is already placed has joined networks, and marks those that this partitions.
  mutating func noteJoin(of workload: Workload) {
    guard let node = workload.node else { return }
    partitioned.formUnion(workload.networks.filter { counts[$0]?.keys.allSatisfy { areLinked(node, $0) } == false })
  }

  /// Forgets the partitioned networks whose members are on one node again. It is separate from ``count(_:_:)``, which
  /// passes through intermediate states.
  mutating func forgetHealedPartitions() { partitioned = partitioned.filter { counts[$0]?.count ?? 0 > 1 } }

  /// Returns whether a network must stay on one node, because it is declared so or a member has a fixed address.
  func isLocal(_ network: ResourceKey) -> Bool { local.contains(network) || fixedAddresses[network] != nil }

  /// Returns whether the members of a network may be on different nodes. Members that are already apart are not moved
  /// together only because tunnels fail.
  func spans(_ network: ResourceKey) -> Bool {
    guard !isLocal(network), !partitioned.contains(network) else { return false }
    guard let nodes = counts[network]?.keys, nodes.count > 1 else { return !peers.isEmpty }
    return isolated.isDisjoint(with: nodes)
  }

  /// Returns the nodes that have members of a group's networks, not counting the group itself.
  func partners(of group: Group) -> Set<String> {
    var others = NetworkTopology()
    for network in group.members.flatMap(\.networks) { others.counts[network] = counts[network] }
    for member in group.members { others.count(member, -1) }
    return Set(others.counts.values.flatMap(\.keys))
  }

  /// Returns whether two nodes are the same or have a tunnel that works in both directions.
  func areLinked(_ one: String, _ other: String) -> Bool {
    one == other || peers[one]?.contains(other) == true && peers[other]?.contains(one) == true
  }
}
