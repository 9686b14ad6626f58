import ClusterAPI
import ContainersSchema
import Model

/// Resources that must be on one node: each is inside another one of them, or tied to one.
struct Group: Sendable {
  /// The workloads of the group, outer ones first.
  var members: [Workload]
  /// The placements of the members and of the pods that made them. All must be met.
  var placements: [Placement]
  /// Whether the members with data all agree to go on without it, and none asks to wait.
  var movesOnLoss: Bool
  /// The sets that the group is spread among, each with the node label that tells domains apart.
  var spreads: [(set: ResourceKey, label: String?)]
  /// Whether the group has all members of its networks, including networks that may span nodes.
  var isWhole = false
  /// The members whose `onNodeLoss` is `wait`, also by default.
  var waiting: Set<ResourceKey> = []
  /// The members that must stay with a host directory, and the node that has it.
  var pins: [ResourceKey: String] = [:]

  var pinned: [(member: Workload, node: String)] {
    members.compactMap { member in pins[member.key].map { (member: member, node: $0) } }
  }

  /// The end of a message: which member stays with a host directory, and how to change that. Empty if none does.
  var pinAdvice: String {
    guard let pin = pinned.first else { return "" }
    // With `move` it would also leave its own data behind when the node is lost.
    let change =
      pin.member.needs.keepsData
      ? "name another node in metadata.placement.node" : "set metadata.placement.onNodeLoss: move"
    return "; \(pin.member.description) writes to a host directory on node \(pin.node); to start it elsewhere without "
      + "those files, \(change) on \(pin.member.origin)"
  }

  /// The end of a message that says how to go on when the group's node will not return. See ``pinAdvice``.
  var removalAdvice: String {
    let waiters = members.filter { waiting.contains($0.key) }
    guard let waiter = waiters.first(where: \.needs.keepsData) ?? (pinned.isEmpty ? waiters.first : nil) else {
      return pinAdvice
    }
    return
      "; to go on without what was there, delete \(waiter.description), or set metadata.placement.onNodeLoss: move "
      + "on \(waiter.origin)"
  }

  var writesToHost: Bool { members.contains(where: \.needs.writesToHost) }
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
  /// The workloads that each maker, such as a pod or deployment, has created.
  private var workloadsByMaker: [ResourceKey: Set<ResourceKey>] = [:]
  /// The placement of each maker, which its workloads inherit.
  private var placementsByMaker: [ResourceKey: Placement] = [:]
  /// Pods and deployments whose replicas must not run twice, and that are not being deleted.
  private var waiting: Set<ResourceKey> = []
  /// For each set that is spread, the number of its members on each node.
  private var spread: [ResourceKey: [String: Int]] = [:]
  /// Pods and deployments that replace a replica that is leaving.
  private var replacing: Set<ResourceKey> = []
  /// The resources that run on no node, such as pods and deployments, and that exist and are not being deleted.
  private var makers: Set<ResourceKey> = []
  private var topology = NetworkTopology()

  init(_ kinds: KindRegistry) { self.kinds = kinds }

  /// Adds or replaces a workload, or removes it if `workload` is `nil`.
  mutating func set(_ workload: Workload?, for key: ResourceKey) {
    let old = workloads[key]
    if let old { count(old, -1) }
    workloads[key] = workload
    if let workload { count(workload, 1) }
    if let workload, old?.uid == workload.uid, old?.networks != workload.networks { topology.noteJoin(of: workload) }
    topology.forgetHealedPartitions()
  }

  /// Records what a node offers. With `nil` the node is forgotten, unless workloads are still placed on it.
  mutating func set(_ offer: Candidate.Offer?, ofNode name: String) {
    nodes[name, default: Candidate(name: name)].offer = offer
    topology.peers[name] = offer?.peers.isEmpty == false ? offer?.peers : nil
    if offer?.canTunnel == false { topology.isolated.insert(name) } else { topology.isolated.remove(name) }
    if offer == nil, nodes[name]?.residents.isEmpty == true { nodes[name] = nil }
  }

  /// Records the change or removal of a resource that runs on no node, such as a network or a pod.
  ///
  /// - Returns: The resources whose placement must be reviewed.
  mutating func take(_ resource: Resource, isRemoved: Bool) -> Set<ResourceKey> {
    let key = resource.key
    // The gateway has validated it.
    let placement = isRemoved ? nil : try? resource.metadata.placement()
    var affected = set(placement, ofMaker: key, isDeleting: resource.isDeleting)
    if isRemoved || resource.isDeleting ? makers.remove(key) != nil : makers.insert(key).inserted {
      affected.formUnion(workloadsByMaker[key] ?? [])
    }
    let replaces =
      !isRemoved && placement?.onNodeLoss != .wait && !resource.isDeleting
      && kinds[key.kind]?.replacesReplicas(resource) == true
    if replaces != replacing.contains(key) {
      replacing.formSymmetricDifference([key])
      affected.formUnion(workloadsByMaker[key] ?? [])
    }
    if (!isRemoved && kinds[key.kind]?.keepsUsersTogether?(resource) == true) != topology.local.contains(key) {
      topology.local.formSymmetricDifference([key])
      affected.formUnion(neighbours(of: key))
    }
    return affected
  }

  /// Records the placement that a maker passes on to its workloads.
  ///
  /// - Returns: The maker's workloads, or none if nothing has changed.
  private mutating func set(_ placement: Placement?, ofMaker maker: ResourceKey, isDeleting: Bool) -> Set<ResourceKey> {
    let waits = placement?.onNodeLoss == .wait && !isDeleting
    guard placementsByMaker[maker] != placement || waits != waiting.contains(maker) else { return [] }
    if waits { waiting.insert(maker) } else { waiting.remove(maker) }
    let affected = (workloadsByMaker[maker] ?? []).compactMap { workloads[$0] }
    for workload in affected { count(workload, -1) }
    placementsByMaker[maker] = placement
    for workload in affected { count(workload, 1) }
    return workloadsByMaker[maker] ?? []
  }

  /// Adds a workload to all indexes if `sign` is 1, and removes it from them if it is -1.
  private mutating func count(_ workload: Workload, _ sign: Int) {
    func update(in index: inout [ResourceKey: Set<ResourceKey>], _ target: ResourceKey) {
      if sign > 0 { index[target, default: []].insert(workload.key) } else { index[target]?.remove(workload.key) }
      if index[target]?.isEmpty == true { index[target] = nil }
    }
    for edge in workload.edges { update(in: &referrers, edge) }
    if let maker = workload.maker { update(in: &workloadsByMaker, maker) }
    topology.count(workload, sign)
    guard let node = workload.node else { return }
    nodes[node, default: Candidate(name: node)].count(workload, sign)
    guard let set = spreadSet(of: workload), !workload.isDeleting, !workload.isLeaving else { return }
    let count = spread[set]?[node] ?? 0
    spread[set, default: [:]][node] = count + sign == 0 ? nil : count + sign
    if spread[set]?.isEmpty == true { spread[set] = nil }
  }

  /// Returns the placement that a workload inherits from its maker, or else its own.
  private func placement(of workload: Workload) -> Placement? {
    workload.maker.flatMap { placementsByMaker[$0] } ?? workload.placement
  }

  /// Returns the node whose host directory a workload writes to, or its predecessor wrote to. It is `nil` unless the
  /// workload's placement has `onNodeLoss: wait`.
  private func pin(of workload: Workload) -> String? {
    guard workload.needs.writesToHost, let declared = placement(of: workload), declared.onNodeLoss == .wait else {
      return nil
    }
    // The annotations of a pod's replica are on the cell around its containers.
    let outer = workload.outer.flatMap { workloads[$0] }
    guard workload.onlyNode == nil, outer?.onlyNode == nil else { return nil }
    guard let node = workload.node ?? workload.home ?? outer?.home else { return nil }
    // Kubernetes refuses host directories, so nothing has been written there.
    guard nodes[node]?.offer?.runsOnlyReplicas != true else { return nil }
    let isSelected = nodes[node]?.offer.map { declared.selector.matches($0.labels) } ?? true
    return isSelected && (declared.node ?? node) == node ? node : nil
  }

  /// Returns the set among which a workload is spread: its named spread group, or else its maker.
  private func spreadSet(of workload: Workload) -> ResourceKey? {
    // A replica counts once, whatever is inside it.
    if let maker = workload.maker, workload.outer?.name != maker.name { return nil }
    let named = placement(of: workload)?.spreadGroup.map { ResourceKey(owner: workload.key.owner, kind: "", name: $0) }
    return named ?? workload.maker
  }

  /// Returns whether a workload's maker would start a replacement while a node that is only cut off keeps running the
  /// original.
  func wouldRunTwice(_ workload: Workload, in group: Group) -> Bool {
    let hasData = !group.pins.isEmpty || group.members.contains { $0.needs.keepsData && !$0.isDeleting }
    let sharesData = !group.movesOnLoss && hasData
    guard let maker = workload.maker else { return false }
    let mustRunOnce = waiting.contains(maker) || (sharesData && makers.contains(maker) && maker.kind != V1.Job.kind)
    return mustRunOnce && workload.node.flatMap { nodes[$0]?.offer?.isRemoved } == false
  }

  /// Returns the number of members that a spread set has on a node.
  func members(of set: ResourceKey, on node: String) -> Int { spread[set]?[node] ?? 0 }
  /// Returns the number of members that a spread set has on all nodes.
  func members(of set: ResourceKey) -> Int { spread[set]?.values.reduce(0, +) ?? 0 }
  /// Returns the resources that a resource has an edge to, and the workloads with an edge to it.
  func neighbours(of key: ResourceKey) -> [ResourceKey] { (workloads[key]?.edges ?? []) + (referrers[key] ?? []) }

  /// Returns whether a group is exactly one replica without data, for which its maker can start another.
  func isReplaceable(_ group: Group) -> Bool {
    guard let first = group.members.first, let maker = first.maker, replacing.contains(maker), first.onlyNode == nil
    else { return false }
    return group.members.allSatisfy { $0.maker == maker && !$0.needs.keepsData }
      && group.members.count { $0.outer?.name == maker.name } == 1
  }

  /// Returns the group of workloads that must be on the same node as `start`.
  ///
  /// - Parameter isWhole: See ``Group/isWhole``.
  func group(of start: ResourceKey, isWhole: Bool = false) -> Group {
    var seen = Set([start])
    var pending = [start]
    var members: [Workload] = []
    while let key = pending.popLast() {
      if let workload = workloads[key] {
        members.append(workload)
      } else if kinds[key.kind]?.site.isNode != false {
        // A network joins its members whether it is declared or not; a cell or a volume only if it exists.
        continue
      } else if !isWhole, topology.spans(key) {
        continue
      }
      // A replica that has only one node neither follows the other members of a network, nor draws them along.
      let ties = neighbours(of: key).filter { other in
        [(key, other), (other, key)].allSatisfy {
          workloads[$0]?.onlyNode == nil || workloads[$0]?.networks.contains($1) == false
        }
      }
      pending += ties.filter { seen.insert($0).inserted }
    }
    func rank(_ member: Workload) -> (Int, Int, ResourceKey) {
      (kinds[member.key.kind]?.parentKind == nil ? 0 : 1, member.key.name.utf8.count, member.key)
    }
    members.sort { rank($0) < rank($1) }
    var group = Group(members: members, placements: [], movesOnLoss: true, spreads: [], isWhole: isWhole)
    for member in members {
      let placement = placement(of: member)
      if let placement, !group.placements.contains(placement) { group.placements.append(placement) }
      group.pins[member.key] = pin(of: member)
      if placement?.onNodeLoss ?? (member.needs.keepsData ? .wait : .move) == .wait {
        group.movesOnLoss = false
        group.waiting.insert(member.key)
      }
      if let node = member.onlyNode {
        var only = Placement()
        only.node = node
        group.placements.append(only)
        group.movesOnLoss = false
      }
      if let set = spreadSet(of: member), !group.spreads.contains(where: { $0.set == set }) {
        group.spreads.append((set, placement?.spreadBy))
      }
    }
    return group
  }

  /// Returns the best node for a group, or why none fits.
  ///
  /// - Parameter favourite: The node that wins a tie.
  func choose(for group: Group, leader: String, favourite: String? = nil) -> Result<String, Unplaceable> {
    var partners = topology.partners(of: group).filter { nodes[$0]?.offer?.isRemoved == false }
    // Those on a node that is being emptied must be able to join the rest.
    if partners.count > 1 { partners = partners.filter { nodes[$0]?.offer?.isDraining == false } }
    let isLocal = group.members.contains { $0.networks.contains(where: topology.isLocal) }
    func lacksTunnel(_ node: String) -> Bool {
      guard group.members.contains(where: { $0.node != node && !$0.networks.isEmpty }) else { return false }
      return partners.contains { partner in
        guard !isLocal else { return partner != node && group.members.first?.onlyNode != nil }
        // A node that has joined in the meantime cannot have met one that is down.
        let isLikely =
          nodes[partner]?.offer.map { $0.awaySince != nil && !$0.peers.isEmpty } == true && topology.peers[node] != nil
        return !isLikely && !topology.areLinked(node, partner)
      }
    }
    var refusals: [String: [String]] = [:]
    var best: (score: (Int, Int, Int, Int, Double, String), name: String)?
    func mayStay(on node: Candidate) -> Bool {
      node.offer?.awaySince == nil && node.objection(to: group, leader: leader) == nil
    }
    func refusal(by node: Candidate, isReturning: Bool) -> String? {
      node.refusal(of: group, leader: leader, isReturning: isReturning)
        ?? (lacksTunnel(node.name) ? Unplaceable.noTunnel : nil)
    }
    let pins = Set(group.pinned.map { $0.node })
    if let name = pins.min() {
      let node = nodes[name] ?? Candidate(name: name)
      let reason: String? = pins.count > 1 ? "host directories on several nodes" : refusal(by: node, isReturning: true)
      if let reason { return .failure(Unplaceable([reason: Array(pins)], group)) }
      return .success(name)
    }
    // What runs where it may stay is not disturbed to make room for a newcomer.
    let places = Set(group.members.filter { !$0.needs.isPassive }.compactMap(\.node)).compactMap { nodes[$0] }
    let isRooted = places.count == 1 && mayStay(on: places[0])
    let home = group.members.compactMap(\.home).first.flatMap { nodes[$0] }.flatMap { mayStay(on: $0) ? $0 : nil }
    // Elsewhere it would find another directory.
    if let home, group.writesToHost, group.members.allSatisfy({ $0.node ?? home.name == home.name }) {
      return refusal(by: home, isReturning: true).map { .failure(Unplaceable([$0: [home.name]], group)) }
        ?? .success(home.name)
    }
    // Data stays when tunnels fail, or are not up yet on a node that has just returned.
    let stores = Set(group.members.filter(\.needs.keepsData).compactMap(\.node)).compactMap { nodes[$0] }
    if stores.count == 1, let store = stores.first, !group.isWhole, !topology.isolated.contains(store.name),
      mayStay(on: store), refusal(by: store, isReturning: false) == Unplaceable.noTunnel
    {
      return .failure(Unplaceable([Unplaceable.noTunnel: [store.name]], group))
    }
    for node in isRooted ? places : nodes.values.filter({ $0.offer != nil }) {
      if let refusal = refusal(by: node, isReturning: false) {
        refusals[refusal, default: []].append(node.name)
        continue
      }
      // What runs already is not disturbed for the sake of balance.
      let staying = group.members.reduce(0) { $0 + ($1.node != node.name ? 0 : $1.needs.isPassive ? 1 : 1000) }
      let score = (
        -staying, node.untolerated(.preferNoSchedule, by: group) == nil ? 0 : 1,
        group.spreads.reduce(0) { $0 + members(of: $1.set, near: node, by: $1.label) },
        group.spreads.reduce(0) { $0 + members(of: $1.set, on: node.name) }, node.load(with: group),
        node.name == favourite ? "" : node.name
      )
      if best.map({ score < $0.score }) ?? true { best = (score, node.name) }
    }
    // Its predecessor has been stopped for it.
    if best == nil, !isRooted, let home, refusal(by: home, isReturning: true) == nil { return .success(home.name) }
    return best.map { .success($0.name) } ?? .failure(Unplaceable(refusals, group))
  }

  /// Returns the replicas that are leaving, and those that would get a better node if they were new.
  func misplaced(leader: String) -> [Workload] {
    var trial = self
    return replacing.sorted().flatMap { maker in
      (workloadsByMaker[maker] ?? []).sorted().compactMap { workloads[$0] }.filter { $0.outer?.name == maker.name }
    }.filter { replica in
      let group = group(of: replica.key)
      guard !replica.isLeaving, !replica.isDeleting, isReplaceable(group), let home = replica.node else {
        return replica.isLeaving
      }
      func put(on node: String?) {
        for var member in group.members {
          member.node = node
          trial.set(member, for: member.key)
        }
      }
      put(on: nil)
      let new = trial.group(of: replica.key)
      // One that its own node would not take now stays, or `cordon` would be a drain.
      let mayMove = !group.writesToHost && trial.nodes[home]?.refusal(of: new, leader: leader) == nil
      let best = mayMove ? try? trial.choose(for: new, leader: leader, favourite: home).get() : nil
      put(on: best ?? home)
      return best ?? home != home
    }
  }

  /// Returns the number of a spread set's members on nodes with the same value of `label` as `node`, or 0 without a
  /// label.
  private func members(of set: ResourceKey, near node: Candidate, by label: String?) -> Int {
    guard let label else { return 0 }
    let domain = node.offer?.labels[label]
    return (spread[set] ?? [:]).reduce(0) { $0 + (nodes[$1.key]?.offer?.labels[label] == domain ? $1.value : 0) }
  }
}

/// The reason why no node fits a group.
struct Unplaceable: Error, Equatable {
  static let noTunnel = "no tunnel to the other members of its network"

  let message: String
  let lacksTunnel: Bool

  /// - Parameter refusals: The names of the nodes that refused the group, by their reason.
  init(_ refusals: [String: [String]], _ group: Group) {
    let reasons = refusals.sorted { $0.key < $1.key }.map { reason, names in
      "\(reason) (\(names.sorted().prefix(3).joined(separator: ", "))\(names.count > 3 ? " and others" : ""))"
    }
    let ties = group.members.flatMap { member in member.needs.ties.map { (member, $0) } }
    let tied = ties.first { member, tie in
      !member.networks.contains(tie) || ties.contains { $0.1 == tie && $0.0.key != member.key }
    }.map { "; \($0.description) must be with \($1.kind.lowercased()) \($1.name)" }
    lacksTunnel = refusals[Self.noTunnel] != nil
    let causes = reasons.isEmpty ? "there is none" : reasons.joined(separator: ", ")
    message = "no node fits: \(causes)\(tied ?? "")\(group.pinAdvice)"
  }
}
