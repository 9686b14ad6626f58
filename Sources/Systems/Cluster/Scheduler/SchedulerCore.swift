import ClusterAPI
import ClusterSchema
import CommonSchema
import JSON
import Model
import Store

/// Decides where work runs: a value without I/O, clock or randomness. It decides from the present state alone, so a new
/// leader goes on where the last one ended.
struct SchedulerCore: Sendable {
  /// How long a node may be away before the statuses of its work say so: a daemon restarts within that.
  static let unknownAfter = Duration.seconds(5)
  /// How long what is passive waits for its first user, who then decides where both go.
  static let userPatience = Duration.seconds(1)
  /// How long a replica that has moved, and does not get ready, holds up the next.
  static let settlingMax = Duration.seconds(120)

  /// How long a replica waits for its replacement. Then it moves, since no owner may hold up a drain for ever.
  static let replacementMax = Duration.seconds(600)

  /// How many workloads that have a node one plan reviews. A new leader reviews all, and new work must not wait for that.
  static let reviewsMax = 1000

  /// Each is answered by ``finish(_:retryAt:problem:)``.
  struct Step: Sendable, Equatable {
    enum Action: Sendable, Equatable {
      /// On a node that has nothing of them.
      case place(String)
      /// Stopped on their node, and then started with their data.
      case move(String)
      /// Its maker starts another replica, and removes this one when that is ready.
      case replace
      /// That is no longer wanted.
      case stay

      case markUnschedulable(String)
      /// Nobody knows how they are. A removed node is not going to tell, so the runs of jobs on it are lost.
      case markUnknown(node: String, isRemoved: Bool, message: String)
      /// Deleted, and no node is going to confirm that.
      case release
      /// Parts of a replica whose cell has gone first. No control loop has seen both, and they would block its name.
      case delete(inside: ResourceKey)
    }

    var action: Action
    var workloads: [Workload]
  }

  private let kinds: KindRegistry
  private let leader: String
  /// Nodes have not been away for longer than somebody has waited for them.
  private var startedAt: Timestamp
  /// It has lost several nodes and reaches none, so the fault is more likely its own.
  private var isCutOff = false
  private(set) var inventory: Inventory
  /// As they are stored; the inventory has those that are under way on their targets.
  private var stored: [ResourceKey: (workload: Workload, revision: Int64, mark: Mark?, isSettled: Bool)] = [:]
  private var targets: [ResourceKey: String] = [:]
  private var busy: Set<ResourceKey> = []
  private var dirty: Set<ResourceKey> = []
  private var backlog = Backlog()
  /// By the second.
  private var wakes: [Int64: Set<ResourceKey>] = [:]
  private var notBefore: [ResourceKey: Timestamp] = [:]
  /// Why a group cannot go where it should, by its first member. They are tried again whenever room is made.
  private(set) var blocked: [ResourceKey: String] = [:]
  /// All members of those groups, since a group falls apart when its network begins to span nodes.
  private var blockedMembers: Set<ResourceKey> = []
  /// When it rises, steps that have not begun may no longer be wanted.
  private(set) var nodeChanges = 0
  private var hasMoreRoom = false
  private var blockedTriedAt = Timestamp(milliseconds: 0)
  /// For each set of replicas, those that have moved and are not ready yet.
  private var settling: [ResourceKey: [(keys: [ResourceKey], until: Timestamp)]] = [:]

  /// When the replicas that are leaving were first seen so.
  private var leavingSince: [ResourceKey: Timestamp] = [:]

  /// What the scheduler has written into a status.
  private enum Mark: Equatable {
    case unschedulable(String)
    case unknown(String)
    /// That stays true without its node.
    case ended

    init?(of resource: Resource) {
      let status = resource.commonStatus
      if resource.hasEnded {
        self = .ended
      } else if resource.phase == "Unknown" {
        self = .unknown(status.message ?? "")
      } else if status.reason == "Unschedulable" {
        self = .unschedulable(status.message ?? "")
      } else {
        return nil
      }
    }
  }

  init(kinds: KindRegistry, leader: String, at now: Timestamp) {
    (self.kinds, self.leader, startedAt, inventory) = (kinds, leader, now, Inventory(kinds))
  }

  // MARK: Events

  mutating func take(_ resource: Resource, isRemoved: Bool = false, at now: Timestamp) {
    let key = resource.key
    if resource.kind == NodeRecord.kind {
      return take(isRemoved ? nil : .init(NodeRecord(resource)), of: key.name, at: now)
    }
    guard let workload = Workload(resource, kinds) else {
      return dirty.formUnion(inventory.take(resource, isRemoved: isRemoved))
    }
    let old = stored[key]
    guard resource.metadata.revision > old?.revision ?? 0 else { return }
    let mark = Mark(of: resource)
    stored[key] = isRemoved ? nil : (workload, resource.metadata.revision, mark, resource.isSettled)
    leavingSince[key] = workload.isLeaving && !isRemoved ? leavingSince[key] ?? now : nil
    if old?.mark != mark { dirty.insert(key) }
    guard isRemoved || old?.workload != workload else { return }
    if isRemoved {
      (notBefore[key], blocked[key]) = (nil, nil)
      blockedMembers.remove(key)
    }
    if old == nil, !isRemoved, workload.needs.isPassive, workload.placement == nil, workload.node == nil {
      notBefore[key] = now + Self.userPatience
    }
    if old?.workload.node != nil { hasMoreRoom = true }
    // What was tied to it is a group of its own now.
    if isRemoved || old?.workload.edges != workload.edges {
      dirty.formUnion(inventory.workloads[key]?.edges ?? [])
      if isRemoved { dirty.formUnion(inventory.neighbours(of: key)) }
    }
    refresh(key)
  }

  /// What a step has written, ahead of the feed. That may have told of its removal already.
  mutating func take(_ outcome: WriteOutcome, at now: Timestamp) {
    guard let resource = outcome.resource, stored[resource.key]?.workload.uid == resource.metadata.uid else { return }
    take(resource, isRemoved: outcome.action == .removed, at: now)
  }

  private mutating func take(_ offer: Candidate.Offer?, of node: String, at now: Timestamp) {
    guard inventory.nodes[node]?.offer != offer else { return }
    inventory.set(offer, ofNode: node)
    let others = inventory.nodes.values.filter { $0.name != leader }.compactMap(\.offer)
      .filter { !$0.kinds.isEmpty && !$0.runsOnlyReplicas && !$0.isRemoved && !$0.isDraining }
    if exchange(&isCutOff, with: others.count > 1 && others.allSatisfy { $0.awaySince != nil }), !isCutOff {
      // The others get their time to come back.
      startedAt = now
      dirty.formUnion(stored.keys)
    }
    nodeChanges += 1
    dirty.formUnion(inventory.nodes[node]?.residents ?? [])
    (hasMoreRoom, blockedTriedAt) = (true, Timestamp(milliseconds: 0))
  }

  /// - Parameter retryAt: until then they are left alone.
  mutating func finish(_ step: Step, retryAt: Timestamp? = nil, problem: String? = nil) {
    for key in step.workloads.map(\.key) {
      busy.remove(key)
      targets[key] = nil
      if stored[key] != nil { notBefore[key] = retryAt }
      refresh(key)
    }
    if let problem, let first = step.workloads.first?.key, stored[first] != nil { blocked[first] = problem }
  }

  private mutating func refresh(_ key: ResourceKey) {
    assert(targets[key] == nil || busy.contains(key), "only a workload with a step in progress has a target")
    var workload = stored[key]?.workload
    if let target = targets[key] { workload?.node = target }
    inventory.set(workload, for: key)
    dirty.insert(key)
  }

  // MARK: Plans

  /// When to plan again, unless something changes first.
  var wakeAt: Timestamp? {
    guard backlog.isEmpty else { return Timestamp(milliseconds: 0) }
    let retry = hasMoreRoom && !blocked.isEmpty ? blockedTriedAt + .seconds(1) : nil
    return [wakes.keys.min().map { Timestamp(milliseconds: $0 * 1000) }, retry].compactMap(\.self).min()
  }

  mutating func plan(at now: Timestamp) -> [Step] {
    for second in wakes.keys where second * 1000 <= now.milliseconds {
      dirty.formUnion(wakes.removeValue(forKey: second) ?? [])
    }
    if hasMoreRoom, now >= blockedTriedAt + .seconds(1) {
      dirty.formUnion(exchange(&blockedMembers, with: []).union(blocked.keys))
      (hasMoreRoom, blockedTriedAt) = (false, now)
    }
    var steps: [Step] = []
    var done: Set<ResourceKey> = []
    let open = takeDue()
    for key in open.sorted() where stored[key] != nil && !done.contains(key) {
      let group = inventory.group(of: key)
      done.formUnion(group.keys)
      guard !group.keys.contains(where: busy.contains) else { continue }
      for step in plan(group, now) where !step.workloads.isEmpty {
        begin(step)
        steps.append(step)
      }
    }
    backlog.remove(done.union(open))
    assert(wakes.keys.allSatisfy { $0 * 1000 > now.milliseconds }, "a plan leaves no timer that is already due")
    return steps
  }

  /// Returns the workloads to review now. If many have changed, most of those with a node wait for later plans.
  private mutating func takeDue() -> Set<ResourceKey> {
    let isCrowded = dirty.count > Self.reviewsMax
    var due: Set<ResourceKey> = []
    var deferred: [ResourceKey] = []
    for key in exchange(&dirty, with: []) {
      guard let workload = stored[key]?.workload else {
        // A network stands for its members.
        due.formUnion(inventory.neighbours(of: key).prefix(1))
        continue
      }
      if isCrowded, workload.node != nil { deferred.append(key) } else { due.insert(key) }
    }
    backlog.add(deferred)
    return due.union(backlog.next(atMost: Self.reviewsMax))
  }

  private mutating func begin(_ step: Step) {
    for var workload in step.workloads {
      assert(!busy.contains(workload.key), "a workload takes part in one step at a time")
      busy.insert(workload.key)
      switch step.action {
      case .place(let node), .move(let node):
        (targets[workload.key], workload.node) = (node, node)
        inventory.set(workload, for: workload.key)
      case .replace, .stay, .markUnschedulable, .markUnknown, .release, .delete: break
      }
    }
  }

  private mutating func plan(_ whole: Group, _ now: Timestamp) -> [Step] {
    guard let first = whole.keys.first else { return [] }
    assert(whole.members.allSatisfy { stored[$0.key] != nil }, "the inventory holds only stored workloads")
    /// Whether a time has come; if not, the group is looked at again then.
    func hasCome(_ time: Timestamp) -> Bool {
      if time > now { wakes[(time.milliseconds + 999) / 1000, default: []].insert(first) }
      return time <= now
    }
    // The first user of what is passive does not wait with it.
    let isUnused = whole.members.allSatisfy(\.needs.isPassive)
    let delayed = whole.members.filter { isUnused || !$0.needs.isPassive || $0.node != nil }
    guard delayed.compactMap({ notBefore[$0.key] }).max().map(hasCome) ?? true else { return [] }
    for key in whole.keys { (notBefore[key], blocked[key]) = (nil, nil) }

    let away = Dictionary(grouping: whole.members.filter { awaySince($0) != nil }) { $0.node ?? "" }
    func isLost(_ member: Workload) -> Bool {
      guard let since = awaySince(member) else { return false }
      return since.milliseconds == 0 || !isCutOff && hasCome(since + whole.moveAfter)
    }
    var released: Set<ResourceKey> = []
    // No control loop is going to delete what is inside them.
    for member in whole.members where member.isDeleting || member.outer.map(released.contains) == true {
      if member.node == nil || isLost(member) && !inventory.wouldRunTwice(member, in: whole) {
        released.insert(member.key)
      }
    }
    guard released.isEmpty else {
      return [Step(action: .release, workloads: whole.members.reversed().filter { released.contains($0.key) })]
    }

    for member in whole.members where !member.isDeleting {
      guard let maker = member.maker, let outer = member.outer, outer.name != maker.name, stored[outer] == nil else {
        continue
      }
      return [Step(action: .delete(inside: outer), workloads: [member])]
    }

    var group = whole
    group.members.removeAll(where: \.isDeleting)
    let isHeld = group.members.contains { awaySince($0) != nil && !(group.movesOnLoss && isLost($0)) }
    var steps: [Step] = []
    if let node = group.members.compactMap(\.node).first(where: { inventory.nodes[$0]?.offer?.awaitsRecovery == true })
    {
      steps = block(group, "waiting for `aether node recover` of node \(node)")
    } else if isHeld, let node = away.keys.min() {
      if group.members.contains(where: { $0.node == nil }) {
        let (state, advice) = absence(of: node, for: group)
        steps = block(
          group, "waiting for node \(node), which \(state) and holds resources that this depends on\(advice)")
      } else if isCutOff, group.movesOnLoss {
        steps = block(
          group, "the leader reaches no other node, and may be cut off itself; remove the nodes that are gone")
      }
    } else if let (node, since) = awayHome(of: group),
      isCutOff || !group.movesOnLoss || !hasCome(since + group.moveAfter)
    {
      steps = block(
        group, "waiting for node \(node), which is unreachable and has its host directory\(group.pinAdvice)")
    } else if away.isEmpty, let since = leavingSince[first], inventory.isReplaceable(group),
      !hasCome(since + Self.replacementMax)
    {
      steps = block(group, "its replacement is not ready yet")
    } else if leavingSince[first] != nil, isAtHome(group) {
      steps = [Step(action: .stay, workloads: group.members.filter(\.isLeaving))]
    } else if !isAtHome(group) {
      switch inventory.choose(for: group, leader: leader) {
      case .success(let node): return bring(group, to: node, now)
      case .failure(let reason):
        // Members that share a node can go together where no tunnel leads.
        if reason.lacksTunnel, !whole.isWhole, case let all = inventory.group(of: first, isWhole: true),
          Set(all.members.compactMap(\.node)).count <= 1
        {
          guard all.keys.contains(where: busy.contains) else { return plan(all, now) }
          _ = hasCome(now + .milliseconds(1))
          return []
        }
        steps = block(group, reason.message)
      }
    }
    for (node, members) in away.sorted(by: { $0.key < $1.key }) {
      guard let since = members.first.flatMap(awaySince), hasCome(since + Self.unknownAfter) else { continue }
      let (state, advice) = absence(of: node, for: group)
      let message = "node \(node) \(state)\(advice)"
      let marks: [Mark?] = [Mark.ended, Mark.unknown(message)]
      let unmarked = members.filter { !marks.contains(stored[$0.key]?.mark) }
      steps.append(
        Step(action: .markUnknown(node: node, isRemoved: wasRemoved(node), message: message), workloads: unmarked))
    }
    return steps
  }

  private func wasRemoved(_ node: String) -> Bool { inventory.nodes[node]?.offer?.isRemoved != false }

  /// Parts of a message about a node that is away, and what a group that waits for it can do.
  private func absence(of node: String, for group: Group) -> (state: String, advice: String) {
    wasRemoved(node) ? ("was removed", group.removalAdvice) : ("is unreachable", group.pinAdvice)
  }

  /// `nil`: it has no node, or one that is connected.
  private func awaySince(_ workload: Workload) -> Timestamp? {
    guard let node = workload.node else { return nil }
    guard let offer = inventory.nodes[node]?.offer, !offer.isRemoved else { return Timestamp(milliseconds: 0) }
    return offer.awaySince.map { max($0, startedAt) }
  }

  /// For a new replica whose predecessor has written to a directory of its node.
  private func awayHome(of group: Group) -> (node: String, since: Timestamp)? {
    guard group.writesToHost, let home = group.members.compactMap(\.home).first.flatMap({ inventory.nodes[$0] }),
      let since = home.offer?.awaySince, home.objection(to: group, leader: leader) == nil
    else { return nil }
    return (home.name, max(since, startedAt))
  }

  private func isAtHome(_ group: Group) -> Bool {
    guard let first = group.members.first else { return true }
    guard let home = first.node, awaySince(first) == nil, group.members.allSatisfy({ $0.node == home }) else {
      return false
    }
    return inventory.nodes[home]?.objection(to: group, leader: leader) == nil
  }

  private mutating func block(_ group: Group, _ message: String) -> [Step] {
    if let first = group.keys.first { blocked[first] = message }
    blockedMembers.formUnion(group.keys)
    let unmarked = group.members.filter { $0.node == nil && stored[$0.key]?.mark != .unschedulable(message) }
    return [Step(action: .markUnschedulable(message), workloads: unmarked)]
  }

  private mutating func bring(_ group: Group, to node: String, _ now: Timestamp) -> [Step] {
    let coming = group.members.filter { $0.node != node }
    let running = coming.filter { $0.node != nil && awaySince($0) == nil }
    guard !running.isEmpty else { return [Step(action: .place(node), workloads: coming)] }
    if inventory.isReplaceable(group), running.first?.key == group.keys.first, running.first?.isLeaving == false {
      return [Step(action: .replace, workloads: Array(running.prefix(1)))]
    }
    guard mayDisturb(group, now) else {
      wakes[now.milliseconds / 1000 + 1, default: []].formUnion(group.keys.prefix(1))
      return []
    }
    // Only a move stops work with its grace period. Kubernetes takes part in none, and work on devices goes on.
    let isBetweenDaemons = !(running.compactMap(\.node) + [node]).contains {
      inventory.nodes[$0]?.offer?.runsOnlyReplicas == true
    }
    let moves = running.contains { $0.needs.keepsData || isBetweenDaemons && !$0.needs.needsLeader }
    // The rest follows when these have arrived.
    return [Step(action: moves ? .move(node) : .place(node), workloads: running)]
  }

  /// A quarter of a pod's replicas, and at least one, may be on their way at a time.
  private mutating func mayDisturb(_ group: Group, _ now: Timestamp) -> Bool {
    for (set, _) in group.spreads {
      let unready = (settling[set] ?? []).filter { keys, until in
        until > now && keys.contains { busy.contains($0) || stored[$0]?.isSettled == false }
      }
      settling[set] = unready.isEmpty ? nil : unready
      if unready.count >= max(1, inventory.members(of: set) / 4) { return false }
    }
    for (set, _) in group.spreads { settling[set, default: []].append((group.keys, now + Self.settlingMax)) }
    return true
  }

  /// See ``Inventory/misplaced(leader:)``; without those that are under way.
  var misplaced: [Workload] { inventory.misplaced(leader: leader).filter { $0.isLeaving || !busy.contains($0.key) } }

  // MARK: Nodes

  /// The fields of each node's status that are the scheduler's.
  var reports: [String: V1.Node.Status] {
    var stuck: [String: (count: Int, key: ResourceKey, why: String)] = [:]
    for (key, why) in blocked {
      guard let node = stored[key]?.workload.node else { continue }
      let earlier = stuck[node] ?? (0, key, why)
      stuck[node] = key < earlier.key ? (earlier.count + 1, key, why) : (earlier.count + 1, earlier.key, earlier.why)
    }
    let leaving = Set(targets.keys.compactMap { stored[$0]?.workload.node })
    return inventory.nodes.compactMapValues { node in
      guard let offer = node.offer else { return nil }
      let isEmpty = node.residents.isEmpty && !leaving.contains(node.name)
      let phase =
        offer.awaySince != nil
        ? "Unreachable"
        : offer.isDraining && !offer.awaitsRecovery
          ? (isEmpty ? "Drained" : "Draining") : offer.isCordoned ? "Cordoned" : "Ready"
      let message =
        stuck[node.name].map { count, key, why in
          "\(key.kind.lowercased()) \(key.name) of \(key.owner)\(count > 1 ? " and \(count - 1) more" : "") cannot leave: \(why)"
        } ?? offer.shortage.map { "\($0): \(offer.shortageDetail ?? "")" }
      var status = V1.Node.Status(phase: phase, allocated: node.allocated.status)
      status[.message] = .some(message?.json ?? .null)
      return status
    }
  }
}
