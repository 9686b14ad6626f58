import ClusterAPI
import Model

/// Resources that must be on one node: each is inside another one of them, or tied to one.
struct Group: Sendable {
  /// Outer ones first.
  var members: [Workload]
  /// Their own, and those of the pods that made them. All must be met.
  var placements: [Placement]
  /// Whether the members with data all agree to go on without it, and none asks to wait.
  var movesOnLoss: Bool
  /// The sets that it is spread among, each with the label that tells domains apart.
  var spreads: [(set: ResourceKey, label: String?)]

  var keys: [ResourceKey] { members.map(\.key) }
  var moveAfter: Duration { placements.map(\.moveAfter).max() ?? Placement.moveAfterDefault }
}

/// All workloads and nodes, with the indexes that let a decision cost only as much as its group is large.
struct Inventory: Sendable {
  private let kinds: KindRegistry
  private(set) var workloads: [ResourceKey: Workload] = [:]
  private(set) var nodes: [String: Candidate] = [:]
  /// The workloads with an edge to a resource.
  private var referrers: [ResourceKey: Set<ResourceKey>] = [:]
  private var made: [ResourceKey: Set<ResourceKey>] = [:]
  private var inherited: [ResourceKey: Placement] = [:]
  /// Pods and deployments whose replicas must not run twice, and that are not being deleted.
  private var waiting: Set<ResourceKey> = []
  /// For each set that is spread, the number of its members on each node.
  private var spread: [ResourceKey: [String: Int]] = [:]

  init(_ kinds: KindRegistry) { self.kinds = kinds }

  mutating func set(_ workload: Workload?, for key: ResourceKey) {
    if let old = workloads[key] { count(old, -1) }
    workloads[key] = workload
    if let workload { count(workload, 1) }
  }

  mutating func set(_ offer: Candidate.Offer?, ofNode name: String) {
    nodes[name, default: Candidate(name: name)].offer = offer
    if offer == nil, nodes[name]?.residents.isEmpty == true { nodes[name] = nil }
  }

  /// - Returns: the workloads whose placement changes with it.
  mutating func set(_ placement: Placement?, ofMaker maker: ResourceKey, isDeleting: Bool) -> Set<ResourceKey> {
    let waits = placement?.onNodeLoss == .wait && !isDeleting
    guard inherited[maker] != placement || waits != waiting.contains(maker) else { return [] }
    if waits { waiting.insert(maker) } else { waiting.remove(maker) }
    let affected = (made[maker] ?? []).compactMap { workloads[$0] }
    for workload in affected { count(workload, -1) }
    inherited[maker] = placement
    for workload in affected { count(workload, 1) }
    return made[maker] ?? []
  }

  private mutating func count(_ workload: Workload, _ sign: Int) {
    func note(in index: inout [ResourceKey: Set<ResourceKey>], _ target: ResourceKey) {
      if sign > 0 { index[target, default: []].insert(workload.key) } else { index[target]?.remove(workload.key) }
      if index[target]?.isEmpty == true { index[target] = nil }
    }
    for edge in workload.edges { note(in: &referrers, edge) }
    if let maker = workload.maker { note(in: &made, maker) }
    guard let node = workload.node else { return }
    nodes[node, default: Candidate(name: node)].count(workload, sign)
    guard let set = spreadSet(of: workload), !workload.isDeleting else { return }
    let count = spread[set]?[node] ?? 0
    spread[set, default: [:]][node] = count + sign == 0 ? nil : count + sign
    if spread[set]?.isEmpty == true { spread[set] = nil }
  }

  private func placement(of workload: Workload) -> Placement? {
    workload.maker.flatMap { inherited[$0] } ?? workload.placement
  }

  private func spreadSet(of workload: Workload) -> ResourceKey? {
    // A replica counts once, whatever is inside it.
    if let maker = workload.maker, workload.outer?.name != maker.name { return nil }
    let named = placement(of: workload)?.spreadGroup.map { ResourceKey(owner: workload.key.owner, kind: "", name: $0) }
    return named ?? workload.maker
  }

  /// Whether its maker would start another in its place, while a node that is only cut off goes on with it.
  func wouldRunTwice(_ workload: Workload) -> Bool {
    workload.maker.map(waiting.contains) == true && workload.node.flatMap { nodes[$0]?.offer?.isRemoved } == false
  }

  func members(of set: ResourceKey, on node: String) -> Int { spread[set]?[node] ?? 0 }
  func members(of set: ResourceKey) -> Int { spread[set]?.values.reduce(0, +) ?? 0 }
  func neighbours(of key: ResourceKey) -> [ResourceKey] { (workloads[key]?.edges ?? []) + (referrers[key] ?? []) }

  func group(of start: ResourceKey) -> Group {
    var (seen, open, members) = (Set([start]), [start], [Workload]())
    while let key = open.popLast() {
      if let workload = workloads[key] {
        members.append(workload)
      } else if kinds[key.kind]?.site.isNode != false {
        // A network joins its members whether it is declared or not; a cell or a volume only if it exists.
        continue
      }
      open += neighbours(of: key).filter { seen.insert($0).inserted }
    }
    func rank(_ member: Workload) -> (Int, Int, ResourceKey) {
      (kinds[member.key.kind]?.parentKind == nil ? 0 : 1, member.key.name.utf8.count, member.key)
    }
    members.sort { rank($0) < rank($1) }
    var group = Group(members: members, placements: [], movesOnLoss: true, spreads: [])
    for member in members {
      let placement = placement(of: member)
      if let placement, !group.placements.contains(placement) { group.placements.append(placement) }
      if placement?.onNodeLoss ?? (member.needs.keepsData ? .wait : .move) == .wait { group.movesOnLoss = false }
      if let set = spreadSet(of: member), !group.spreads.contains(where: { $0.set == set }) {
        group.spreads.append((set, placement?.spreadBy))
      }
    }
    return group
  }

  /// The best node for a group, or why none fits.
  func choose(for group: Group, leader: String) -> Result<String, Unplaceable> {
    var refusals: [String: [String]] = [:]
    var best: (score: (Int, Int, Int, Int, Double, String), name: String)?
    // What runs where it may stay is not disturbed to make room for a newcomer.
    let homes = Set(group.members.filter { !$0.needs.isPassive }.compactMap(\.node)).compactMap { nodes[$0] }
    let isRooted =
      homes.count == 1 && homes[0].offer?.awaySince == nil && homes[0].objection(to: group, leader: leader) == nil
    for node in isRooted ? homes : nodes.values.filter({ $0.offer != nil }) {
      if let refusal = node.refusal(of: group, leader: leader) {
        refusals[refusal, default: []].append(node.name)
        continue
      }
      // What runs already is not disturbed for the sake of balance.
      let staying = group.members.reduce(0) { $0 + ($1.node != node.name ? 0 : $1.needs.isPassive ? 1 : 1000) }
      let score = (
        -staying, node.untolerated(.preferNoSchedule, by: group) == nil ? 0 : 1,
        group.spreads.reduce(0) { $0 + members(of: $1.set, near: node, by: $1.label) },
        group.spreads.reduce(0) { $0 + members(of: $1.set, on: node.name) }, node.load(with: group), node.name
      )
      if best.map({ score < $0.score }) ?? true { best = (score, node.name) }
    }
    return best.map { .success($0.name) } ?? .failure(Unplaceable(refusals, group))
  }

  private func members(of set: ResourceKey, near node: Candidate, by label: String?) -> Int {
    guard let label else { return 0 }
    let domain = node.offer?.labels[label]
    return (spread[set] ?? [:]).reduce(0) { $0 + (nodes[$1.key]?.offer?.labels[label] == domain ? $1.value : 0) }
  }
}

struct Unplaceable: Error, Equatable {
  let message: String

  /// - Parameter refusals: the nodes, by their reason.
  init(_ refusals: [String: [String]], _ group: Group) {
    let reasons = refusals.sorted { $0.key < $1.key }.map { reason, names in
      "\(reason) (\(names.sorted().prefix(3).joined(separator: ", "))\(names.count > 3 ? " and others" : ""))"
    }
    let tied = group.members.first { !$0.needs.ties.isEmpty }.flatMap { member in
      member.needs.ties.first.map { "; \(member.description) must be with \($0.kind.lowercased()) \($0.name)" }
    }
    message = "no node fits: " + (reasons.isEmpty ? "there is none" : reasons.joined(separator: ", ")) + (tied ?? "")
  }
}
