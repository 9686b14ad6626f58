import Async
import ClusterAPI
import ClusterSchema
import Dialer
import Logging
import Model
import Node
import Store

/// The leader's side of the overlay network. It assigns each node an address range, and tells it about the other nodes
/// and their members in its networks (docs/internals/overlay.md).
actor OverlayDirectory {
  static let purpose = "overlay"

  /// The overlay configuration to send to each node, by the node's name.
  nonisolated let documents = Monitor<[String: OverlayDocument]>([:])
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let pool: IPNetwork
  private let tunnelMTU: UInt32?
  private let steps = WorkQueue<Never>()
  private let logger = Logger("overlay")
  /// The latest report of each node. The report of a disconnected node is kept.
  private var reports: [String: OverlayReport] = [:]
  /// The node and the networks of each resource that is attached to a network.
  private var users: [ResourceKey: (node: String, networks: [NetworkKey])] = [:]
  /// The declared networks that span nodes and admit cells of other networks.
  private var policies: [NetworkKey: NetworkDefinition] = [:]
  /// The fields of each Node's status that affect the overlay. Changes of other fields trigger no step.
  private var nodeStatuses: [String: V1.Node.Status] = [:]
  private var hasListed = false

  init(store: ResourceStore, kinds: KindRegistry, pool: IPNetwork, tunnelMTU: UInt32?) {
    self.store = store
    self.kinds = kinds
    self.pool = pool
    self.tunnelMTU = tunnelMTU
  }

  /// Stores a node's report. A report without members keeps the members of the previous one.
  func take(_ report: OverlayReport, of node: String) {
    let members = report.members ?? reports[node]?.members
    reports[node] = report
    reports[node]?.members = members
    steps.wake()
  }

  /// Keeps ``documents`` up to date until the task is cancelled.
  func run() async {
    async let following: Void = observeStore()
    await steps.run(pause: .milliseconds(20)) { _ in
      do { if hasListed { try await step() } } catch {
        if !Task.isCancelled { logger.error("cannot tell nodes of each other", ["error": .init(error)]) }
        return .seconds(1)
      }
      return nil
    }
    await following
  }

  private func observeStore() async {
    await store.follow(logger: logger) {
      hasListed = false
      users = [:]
      policies = [:]
      for kind in kinds.kinds where kind.keepsUsersTogether != nil {
        for network in try await store.all(kind: kind.kind) { observe(network, isGone: false) }
      }
      for node in try await store.all(kind: NodeRecord.kind) { observe(node, isGone: false) }
      for kind in kinds.placed {
        for resource in try await store.sharedList(kind: kind.kind) { observe(resource, isGone: false) }
      }
      hasListed = true
      steps.wake()
    } take: { changes in
      for change in changes { observe(change.resource, isGone: change.type == .deleted) }
    }
  }

  /// Records a resource from the store, and schedules a step if the change affects the overlay.
  private func observe(_ resource: Resource, isGone: Bool) {
    if let node = Typed<V1.Node>(resource) {
      let status =
        isGone || resource.isDeleting ? nil : node.status.only(.connected, .address, .addresses, .overlay)
      if exchange(&nodeStatuses[resource.metadata.name], with: status) != status { steps.wake() }
      return
    }
    if kinds[resource.kind]?.keepsUsersTogether != nil { return observe(network: resource, isGone: isGone) }
    let ties = isGone ? [] : kinds[resource.kind]?.needs(of: resource).ties ?? []
    let networks = ties.filter { kinds[$0.kind]?.keepsUsersTogether != nil }.map {
      NetworkKey(owner: $0.owner, name: $0.name)
    }
    let new = resource.metadata.node.flatMap { networks.isEmpty ? nil : (node: $0, networks: networks) }
    guard users[resource.key]?.node != new?.node || users[resource.key]?.networks != new?.networks else { return }
    users[resource.key] = new
    steps.wake()
  }

  private func observe(network: Resource, isGone: Bool) {
    let key = NetworkKey(owner: network.metadata.owner, name: network.metadata.name)
    var policy: NetworkDefinition?
    if !isGone, NetworkDefinition.spansNodes(network.spec) {
      // The gateway has validated it.
      policy = try? NetworkDefinition(key, spec: network.spec)
    }
    if policy?.admitsOtherNetworks != true { policy = nil }
    if exchange(&policies[key], with: policy) != policy { steps.wake() }
  }

  /// Stores the overlay status of every node, and then publishes a new document for each.
  private func step() async throws {
    let nodes = try await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner).filter { !$0.isDeleting }.map(
      NodeRecord.init)
    let names = Set(nodes.map(\.name))
    reports = reports.filter { names.contains($0.key) }
    let states = states(of: nodes)
    // A range is stored before anybody uses it.
    for node in nodes where states[node.name] != node.resource.status.overlay {
      do { try await store.report(.init(overlay: states[node.name]), ofNode: node.name) } catch {
        guard case .notFound = error else { throw error }
      }
    }
    let networks = users.values.reduce(into: [String: Set<NetworkKey>]()) {
      $0[$1.node, default: []].formUnion($1.networks)
    }
    // A node may report members only for the networks of the resources placed on it.
    var members: [String: [NetworkMember]] = [:]
    for (name, report) in reports {
      guard let range = states[name]?.range.flatMap({ IPNetwork($0) }) else { continue }
      let allowed = networks[name] ?? []
      members[name] = report.members?.compactMap { $0.limited(to: range, isAllowed: allowed.contains) }
    }
    let all = reports.keys.map { ($0, document(for: $0, nodes, states, networks, members)) }
    documents.update { $0 = Dictionary(uniqueKeysWithValues: all) }
  }

  /// Computes the overlay status of every node from the reports, and assigns a free range to nodes that need one.
  private func states(of nodes: [NodeRecord]) -> [String: V1.Node.Status.Overlay] {
    let ranges = (0..<1 << Overlay.nodeBits).map { Overlay.range($0, of: pool).description }
    var states = nodes.reduce(into: [String: V1.Node.Status.Overlay]()) { $0[$1.name] = $1.resource.status.overlay }
    let disconnected = Set(nodes.filter { !$0.isConnected }.map(\.name))
    let names = Set(nodes.map(\.name))
    for (name, report) in reports.sorted(by: { $0.key < $1.key }) where !disconnected.contains(name) {
      let others = states.filter { $0.key != name }.values
      let freeRanges = ranges.filter { range in !others.contains { $0.range == range } }
      let currentRange = [states[name]?.range, report.range?.description].compactMap(\.self).first(
        where: freeRanges.contains)
      var state = V1.Node.Status.Overlay(range: states[name]?.range, message: report.problem)
      if others.contains(where: { $0.publicKey != nil && $0.publicKey == report.publicKey }) {
        state.message = "another node has its key; delete cluster/wireguard.key in its state directory, and restart it"
      } else if let key = report.publicKey, let range = currentRange ?? freeRanges.first {
        // A disconnected peer stays in the list, since its being down says nothing about the tunnel to it.
        let peers = Set(report.peers).union(disconnected.intersection(states[name]?.peers ?? [])).intersection(names)
        state = .init(
          range: range, publicKey: key, port: Int64(report.port), peers: peers.sorted(), message: report.problem)
      } else if report.publicKey != nil {
        state.message = "all \(ranges.count) ranges of cluster.pool are taken"
      }
      states[name] = state
    }
    return states
  }

  /// Returns the overlay configuration for one node. It learns only about the networks of the resources placed on it,
  /// and about the cells that rules between networks connect with those.
  private func document(
    for name: String, _ nodes: [NodeRecord], _ states: [String: V1.Node.Status.Overlay],
    _ networks: [String: Set<NetworkKey>], _ members: [String: [NetworkMember]]
  ) -> OverlayDocument {
    let ownNetworks = networks[name] ?? []
    let allPolicies = policies.values.sorted { ($0.key.owner, $0.key.name) < ($1.key.owner, $1.key.name) }
    let ownPolicies = allPolicies.filter { ownNetworks.contains($0.key) }
    let peers = nodes.filter { $0.name != name }.compactMap { node -> OverlayDocument.Entry? in
      guard let state = states[node.name], let key = state.publicKey, let range = state.range.flatMap({ IPNetwork($0) })
      else { return nil }
      let status = node.resource.status
      let peer = OverlayPeer(
        name: node.name, range: "\(range)", publicKey: key, host: status.address ?? "",
        port: UInt16(clamping: state.port),
        planePort: status.addresses.first.flatMap(NodeNames.hostAndPort)?.port)
      let theirNetworks = networks[node.name] ?? []
      let shared = theirNetworks.intersection(ownNetworks)
      // Without a report, the receiver keeps what an earlier leader has told it.
      let theirs: [NetworkMember]? = theirNetworks.isEmpty ? [] : members[node.name]
      let candidates: [NetworkMember]? = shared.isEmpty && ownPolicies.isEmpty ? [] : theirs
      // A member keeps all its networks, since it may send from any of its addresses and policies may refer to them.
      let visibleMembers = candidates?.filter { member in
        member.networks.contains(where: shared.contains) || ownPolicies.contains { $0.mayAdmit(member) }
      }
      var rules: CrossNetworkRules?
      let involved = allPolicies.filter { ownNetworks.contains($0.key) || theirNetworks.contains($0.key) }
      if involved.isEmpty {
        rules = CrossNetworkRules()
      } else if let own = members[name], let theirs {
        rules = CrossNetworkRules(own: own, theirs: theirs, policies: involved)
      }
      return OverlayDocument.Entry(
        peer: peer, isDisconnected: !node.isConnected, members: visibleMembers, crossNetworkRules: rules)
    }
    let ownRange = states[name]?.range.flatMap { IPNetwork($0) }
    return OverlayDocument(pool: pool, range: ownRange, nodes: peers, tunnelMTU: tunnelMTU)
  }
}
