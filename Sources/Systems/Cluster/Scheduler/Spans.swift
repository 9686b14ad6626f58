import Model

/// Which networks span nodes, and where their members are.
struct Spans: Sendable {
  /// By their declaration.
  var local: Set<ResourceKey> = []
  /// The nodes to which each one's tunnel works; none are empty.
  var peers: [String: Set<String>] = [:]
  /// The nodes that cannot have a tunnel.
  var isolated: Set<String> = []
  /// Networks that were joined from nodes without a tunnel to each other, until their members are together.
  private var broken: Set<ResourceKey> = []
  /// For each network, the number of its members on each node.
  private var counts: [ResourceKey: [String: Int]] = [:]
  private var fixedAddresses: [ResourceKey: Int] = [:]

  /// - Parameter sign: 1 when it comes, -1 when it goes.
  mutating func count(_ workload: Workload, _ sign: Int) {
    func add(to count: inout Int?) { count = count == -sign ? nil : (count ?? 0) + sign }
    for network in workload.networks {
      if workload.needs.hasFixedAddress { add(to: &fixedAddresses[network]) }
      guard let node = workload.node else { continue }
      add(to: &counts[network, default: [:]][node])
      if counts[network]?.isEmpty == true { counts[network] = nil }
    }
  }

  /// For a workload that had its node before it had these networks.
  mutating func noteJoin(of workload: Workload) {
    guard let node = workload.node else { return }
    broken.formUnion(workload.networks.filter { counts[$0]?.keys.allSatisfy { areLinked(node, $0) } == false })
  }

  /// After ``count(_:_:)``, which passes through states in between.
  mutating func forgetMended() { broken = broken.filter { counts[$0]?.count ?? 0 > 1 } }

  func isLocal(_ network: ResourceKey) -> Bool { local.contains(network) || fixedAddresses[network] != nil }

  /// Members that are apart are not brought together because tunnels fail.
  func spans(_ network: ResourceKey) -> Bool {
    guard !isLocal(network), !broken.contains(network) else { return false }
    guard let nodes = counts[network]?.keys, nodes.count > 1 else { return !peers.isEmpty }
    return isolated.isDisjoint(with: nodes)
  }

  /// The nodes with other members of a group's networks.
  func partners(of group: Group) -> Set<String> {
    var others = Spans()
    for network in group.members.flatMap(\.networks) { others.counts[network] = counts[network] }
    for member in group.members { others.count(member, -1) }
    return Set(others.counts.values.flatMap(\.keys))
  }

  func areLinked(_ one: String, _ other: String) -> Bool {
    one == other || peers[one]?.contains(other) == true && peers[other]?.contains(one) == true
  }
}
