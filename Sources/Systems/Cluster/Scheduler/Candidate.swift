import ClusterAPI
import ClusterSchema
import JSON
import Model

/// A node as the scheduler sees it: what it offers, and what is placed on it.
struct Candidate: Sendable {
  /// All that decides whether work may be there.
  struct Offer: Sendable, Equatable {
    var labels: [String: String]
    var taints: [NodeRecord.Taint]
    var kinds: Set<String>
    var capacity: NodeRecord.Amounts
    /// Otherwise processor time is only balanced, since too little of it ends nothing.
    var limitsProcessorTime: Bool
    var runsOnlyReplicas: Bool
    var isCordoned: Bool
    var isDraining: Bool
    var isRemoved: Bool
    var awaitsRecovery: Bool
    /// What it is too short of for new workloads, and how much it has.
    var shortage: String?
    var shortageDetail: String?
    var canTunnel: Bool
    var peers: Set<String>
    /// `nil`: it is connected.
    var awaySince: Timestamp?

    init(_ node: NodeRecord) {
      (labels, taints, kinds, capacity) = (node.labels, node.taints, Set(node.kinds), node.capacity)
      limitsProcessorTime = node.resource.spec.capacity?.cpu != nil
      (runsOnlyReplicas, isCordoned, isDraining) = (node.runsOnlyReplicas, node.isCordoned, node.isDraining)
      awaitsRecovery = node.awaitsRecovery
      shortage = node.shortage?.what
      shortageDetail = node.shortage?.detail
      canTunnel = node.resource.status.overlay?.publicKey != nil
      peers = Set(node.peers)
      (isRemoved, awaySince) = (node.resource.isDeleting, node.isConnected ? nil : node.since)
    }
  }

  let name: String
  /// `nil`: there is no such node any more.
  var offer: Offer?
  private(set) var allocated = NodeRecord.Amounts()
  private(set) var residents: Set<ResourceKey> = []
  /// How often each holder has declared each port.
  private var ports: [String: [ResourceKey: Int]] = [:]

  init(name: String) { self.name = name }

  /// - Parameter sign: 1 when it comes, -1 when it goes.
  mutating func count(_ workload: Workload, _ sign: Int) {
    allocated.millicores += Int64(sign) * workload.millicores
    allocated.memoryBytes += Int64(sign) * workload.memoryBytes
    allocated.workloads += Int64(sign)
    if sign > 0 { residents.insert(workload.key) } else { residents.remove(workload.key) }
    assert(allocated.workloads == Int64(residents.count), "\(workload.key) was added or removed twice")
    for port in workload.needs.ports {
      let count = ports[port]?[workload.portHolder] ?? 0
      assert(count + sign >= 0, "port \(port) was released more often than it was taken")
      ports[port, default: [:]][workload.portHolder] = count + sign == 0 ? nil : count + sign
      if ports[port]?.isEmpty == true { ports[port] = nil }
    }
  }

  /// Why the group may not even stay here.
  func objection(to group: Group, leader: String) -> String? {
    guard let offer, !offer.isRemoved else { return "removed" }
    if offer.isDraining { return "draining" }
    if let taint = untolerated(.noExecute, by: group) { return "taint \(taint.key)" }
    for placement in group.placements {
      if let wanted = placement.node, wanted != name { return "not node \(wanted)" }
      if !placement.selector.matches(offer.labels) { return "labels do not match" }
    }
    if group.members.contains(where: \.needs.needsLeader), name != leader { return "not the leader" }
    return nil
  }

  /// Why the members that are not here yet may not come.
  ///
  /// - Parameter isReturning: they succeed work that was here.
  func refusal(of group: Group, leader: String, isReturning: Bool = false) -> String? {
    if let objection = objection(to: group, leader: leader) { return objection }
    guard let offer, offer.awaySince == nil else { return "unreachable" }
    let coming = group.members.filter { $0.node != name }
    // What belongs to work that is here already is not new to the node.
    if coming.count == group.members.count, !isReturning || offer.awaitsRecovery {
      if offer.isCordoned, group.members.first?.onlyNode == nil || offer.awaitsRecovery { return "cordoned" }
      if let shortage = offer.shortage { return shortage }
      if let taint = untolerated(.noSchedule, by: group) { return "taint \(taint.key)" }
    }
    for member in coming {
      if !offer.kinds.contains(member.key.kind) { return "cannot run the kind \(member.key.kind)" }
      if let feature = member.needs.features.first(where: { offer.labels[$0] != "true" }) { return "no \(feature)" }
      if offer.runsOnlyReplicas, member.nests, member.maker == nil { return "runs cells only as pods" }
      for port in member.needs.ports where ports[port]?.keys.contains(where: { $0 != member.portHolder }) == true {
        return "port \(port) is taken"
      }
    }
    let sum = allocated(with: coming)
    if sum.workloads > offer.capacity.workloads { return "too many workloads" }
    if sum.memoryBytes > max(offer.capacity.memoryBytes, allocated.memoryBytes) { return "insufficient memory" }
    if offer.limitsProcessorTime, sum.millicores > max(offer.capacity.millicores, allocated.millicores) {
      return "insufficient cpu"
    }
    return nil
  }

  func untolerated(_ effect: NodeRecord.Taint.Effect, by group: Group) -> NodeRecord.Taint? {
    offer?.taints.first { taint in
      taint.effect == effect && !group.placements.contains { $0.tolerates(taint.key, value: taint.value) }
    }
  }

  /// The shares of its capacity that would be taken, summed over what the group asks for.
  func load(with group: Group) -> Double {
    guard let capacity = offer?.capacity else { return .infinity }
    let sum = allocated(with: group.members.filter { $0.node != name })
    func share(_ amount: KeyPath<NodeRecord.Amounts, Int64>, if isAsked: Bool) -> Double {
      isAsked ? Double(sum[keyPath: amount]) / Double(max(1, capacity[keyPath: amount])) : 0
    }
    return share(\.workloads, if: true) + share(\.millicores, if: group.members.contains { $0.millicores > 0 })
      + share(\.memoryBytes, if: group.members.contains { $0.memoryBytes > 0 })
  }

  private func allocated(with coming: [Workload]) -> NodeRecord.Amounts {
    coming.reduce(into: allocated) { sum, member in
      sum.millicores += member.millicores
      sum.memoryBytes += member.memoryBytes
      sum.workloads += 1
    }
  }
}
