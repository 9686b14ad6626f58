import Async
import ClusterAPI
import Dialer
import JSON
import Linux
import Logging
import Model
import Net
import Node
import System
import Tunnels

/// A node's side of the overlay network. It keeps the WireGuard tunnel and the networks as the leader last described
/// them.
actor OverlayNode {
  /// The longest time between two checks of the tunnel, which notice a lost tunnel and peers with a new address.
  private static let checkIntervalMax = Duration.seconds(5)
  /// The time after which the control loop has decided which of the adopted cells are serving.
  private static let startupDelay = Duration.seconds(2)

  /// The addresses at which the tunnel reaches the control planes, which may differ from those that they announced.
  nonisolated let planeAddresses = Monitor<[String]>([])
  private let report = Monitor<OverlayReport?>(nil)
  /// The peers that are probed: those with members in this node's networks, and all while there is no leader.
  private let watched = Monitor<[OverlayPeer]>([])
  private let networks: DeclaredNetworks
  private let folder: String
  private let port: UInt16
  /// This node's `cluster.tunnelMTU`, which overrides the leader's.
  private let ownMTU: UInt32?
  private var leaderMTU: UInt32?
  /// The value of ``leaderMTU`` that is in `peers.json`.
  private var savedLeaderMTU: UInt32?
  private let steps = WorkQueue<Never>()
  private let executor = QueueExecutor("aether.overlay")
  private let logger = Logger("overlay")
  private let knowsMembersAt: ContinuousClock.Instant
  private var wireGuard: WireGuard?
  /// The reason why ``wireGuard`` is `nil`.
  private var noTunnelReason = "cluster.tunnelPort is 0"
  /// The other nodes, as the leader last described them.
  private var peers: [OverlayPeer]
  /// The peers that are configured in the tunnel.
  private var configuredPeers: [OverlayPeer]
  /// The names of the peers with which the tunnel has a current session.
  private var reachedPeers: [String] = []
  /// The peers that the leader does not reach.
  private var disconnected: Set<String> = []
  /// What the probes have shown of each watched peer, by its name.
  private var liveness: [String: PeerLiveness] = [:]
  private var isTunnelOpen = false
  /// Whether this node is exchanging reports and documents with the leader.
  private var isConnectedToLeader = false
  /// The leader's latest document, until it has been applied.
  private var pendingDocument: OverlayDocument?
  private var problems: (pool: String?, members: String?, tunnel: String?)
  /// The time of the next check of the tunnel, and the current backoff between checks.
  private var nextCheck: (at: ContinuousClock.Instant, pause: Duration) = (.now, .zero)

  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  init(_ networks: DeclaredNetworks, state: String, port: UInt16, mtu: UInt32?) {
    self.networks = networks
    self.port = port
    folder = SavedNode.folder(in: state)
    ownMTU = mtu
    let saved = Self.saved(in: folder)
    leaderMTU = saved?.tunnelMTU
    savedLeaderMTU = saved?.tunnelMTU
    peers = saved?.peers ?? []
    configuredPeers = peers
    knowsMembersAt = .now + (networks.members.isEmpty ? .zero : Self.startupDelay)
  }

  static func saved(in folder: String) -> SavedPeers? {
    try? SavedPeers(JSON.parse(Files.read(folder + "/peers.json")))
  }

  /// Removes the tunnel's network link, for `aetherd end-work` and for a control plane that was removed.
  static func removeTunnel(state: String) {
    if let link = saved(in: SavedNode.folder(in: state))?.link { try? NetworkLinks().remove(link) }
  }

  /// Closes the tunnel and forgets the other nodes, for a daemon that is not or no longer in a cluster.
  static func leave(_ networks: DeclaredNetworks, state: String) throws {
    networks.closeTunnel()
    if let overlay = networks.overlay, let alone = Overlay(pool: overlay.pool, range: overlay.range) {
      try networks.set(alone)
    }
    let file = SavedNode.folder(in: state) + "/peers.json"
    if Files.exists(file) { try Files.removeTree(file) }
  }

  nonisolated func closeTunnel() { networks.closeTunnel() }

  // MARK: The leader

  /// Sends reports to the leader and receives its documents, until the stream ends.
  ///
  /// - Parameter leader: The leader's name, and the host at which this node has reached it.
  func synchronize(over stream: any Tunnel, to leader: (name: String, host: String)?) async throws {
    defer {
      isConnectedToLeader = false
      steps.wake()
    }
    try await race(
      on: globalConcurrentExecutor,
      [
        { [report] in try await stream.sendDocuments(of: report) { $0?.json } },
        { try await stream.receiveDocuments { try await self.receive(OverlayDocument($0), from: leader) } },
      ])
  }

  /// Exchanges reports and documents directly with the directory, on the node that is the leader.
  nonisolated func synchronize(with directory: OverlayDirectory, as name: String) async throws {
    let reporting: Job = { [report] in
      var sent: OverlayReport?
      while true {
        let next = try await report.when { $0 == sent ? nil : $0 }
        await directory.take(next, of: name)
        sent = next
      }
    }
    let following: Job = {
      var received: OverlayDocument?
      while true {
        let next = try await directory.documents.when { all -> OverlayDocument? in
          guard let own = all[name], own != received else { return .none }
          return own
        }
        await self.receive(next, from: nil)
        received = next
      }
    }
    try await race(on: globalConcurrentExecutor, [reporting, following])
  }

  /// Takes over the peers of a document from the leader, and schedules a step that applies the rest.
  private func receive(_ document: OverlayDocument, from leader: (name: String, host: String)?) {
    pendingDocument = document
    isConnectedToLeader = true
    var describedPeers = document.nodes.map(\.peer)
    // Behind a NAT, the leader does not know its own address.
    for index in describedPeers.indices where describedPeers[index].name == leader?.name {
      describedPeers[index].host = leader?.host ?? ""
    }
    if describedPeers != peers { nextCheck = (.now, .zero) }
    peers = describedPeers
    if document.tunnelMTU != leaderMTU {
      leaderMTU = document.tunnelMTU
      // Opening the tunnel again sets its MTU, and keeps its sessions.
      isTunnelOpen = false
      nextCheck = (.now, .zero)
    }
    steps.wake()
  }

  /// Forgets all peers, because this node is no longer a member of the cluster.
  func forgetOthers() {
    guard let overlay = networks.overlay, !peers.isEmpty else { return }
    receive(OverlayDocument(pool: overlay.pool, range: overlay.range, nodes: []), from: nil)
  }

  // MARK: The node

  /// Maintains the tunnel and the networks until the task is cancelled. The tunnel stays up afterwards.
  func run() async {
    do { if port > 0 { wireGuard = try WireGuard(link: networks.tunnel, keyFile: folder + "/wireguard.key") } } catch {
      noTunnelReason = "\(error)"
    }
    networks.follow(steps.wake)
    defer { networks.follow(nil) }
    steps.wake()
    let watching = Task { try await watchPeers() }
    defer { watching.cancel() }
    await steps.run(pause: .milliseconds(20)) { _ in await step() }
  }

  /// Probes the watched peers continuously, so that names resolve only to members on nodes that answer.
  private func watchPeers() async throws {
    while true {
      let probes = try await watched.when { $0.isEmpty ? nil : $0 }.compactMap { peer in
        IPNetwork(peer.range).map { (peer: peer, probe: PeerProbe($0, through: networks.tunnel)) }
      }
      try await Task.sleep(for: PeerProbe.timeout)
      updateLiveness(probes.map { (peer: $0.peer, isAnswered: $0.probe.isAnswered) })
      guard var overlay = networks.overlay else { continue }
      overlay.unreachableNodes = isConnectedToLeader ? disconnected.union(silentPeers) : peerNames(withMisses: 1)
      guard overlay != networks.overlay else { continue }
      do throws(NodeError) { try networks.set(overlay) } catch {
        logger.error("cannot note which nodes are away", ["error": .init(error)])
      }
    }
  }

  private func updateLiveness(_ results: [(peer: OverlayPeer, isAnswered: Bool)]) {
    // Reading the tunnel's counters starts a program, so it is done only when they can make a difference.
    let needsCounters = results.contains { !$0.isAnswered && liveness[$0.peer.name]?.hasAnswered != true }
    // If the counters cannot be read, only answers count. `reconcileTunnel` reports the error.
    let tunnelPeers = needsCounters ? try? wireGuard?.peers() : nil
    for (peer, isAnswered) in results {
      let receivedBytes = tunnelPeers?[peer.publicKey]?.receivedBytes
      liveness[peer.name, default: PeerLiveness()].record(isAnswered: isAnswered, receivedBytes: receivedBytes)
    }
  }

  /// Returns the peers that have missed at least `count` rounds of probes in a row.
  private func peerNames(withMisses count: Int) -> Set<String> {
    Set(liveness.filter { $0.value.misses >= count }.keys)
  }

  private var silentPeers: Set<String> { peerNames(withMisses: PeerProbe.missesMax) }

  private func choosePeersToWatch() {
    let members = networks.overlay?.members ?? [:]
    let sharing = peers.filter { members[$0.name]?.isEmpty == false }
    var chosen: [OverlayPeer] = []
    if networks.hasTunnel { chosen = isConnectedToLeader ? sharing : peers }
    let names = Set(chosen.map(\.name))
    liveness = liveness.filter { names.contains($0.key) }
    watched.update { $0 = chosen }
  }

  /// Applies a pending document, checks the tunnel if that is due, and publishes a new report.
  ///
  /// - Returns: The time until the next step, or `nil` to wait for a change.
  private func step() async -> Duration? {
    if let document = pendingDocument.take(), wireGuard != nil { apply(document) }
    if nextCheck.at <= .now {
      // Checks are frequent at first, because a handshake completes within moments of a change.
      nextCheck.pause = min(max(nextCheck.pause * 1.5, .milliseconds(50)), Self.checkIntervalMax)
      nextCheck.at = .now + nextCheck.pause
      await reconcileTunnel()
    }
    choosePeersToWatch()
    var newReport = OverlayReport()
    newReport.publicKey = problems.pool == nil ? wireGuard?.publicKey : nil
    newReport.port = port
    newReport.range = networks.overlay?.range
    newReport.problem = wireGuard == nil ? noTunnelReason : problems.pool ?? problems.members ?? problems.tunnel
    newReport.peers = newReport.problem == nil ? reachedPeers : []
    newReport.members = .now < knowsMembersAt ? nil : networks.members
    if let problem = newReport.problem, problem != report.value?.problem, !peers.isEmpty {
      logger.warning("networks cannot span to this node", ["reason": .string(problem)])
    }
    do throws(NodeError) {
      try networks.keepAddresses(isReporting: isConnectedToLeader && newReport.members != nil)
    } catch {
      logger.error("cannot save the addresses of cells", ["error": .init(error)])
    }
    report.update { $0 = newReport }
    if newReport.members == nil { return .milliseconds(100) }
    if peers.isEmpty && pendingDocument == nil { return nil }
    return max(.zero, nextCheck.at - .now)
  }

  /// Updates the node's networks from a document of the leader. After a failure the document stays pending.
  private func apply(_ document: OverlayDocument) {
    let earlier = networks.overlay
    let pool = document.pool
    problems.pool = pool == earlier?.pool ? nil : networks.obstacle(to: pool)
    // The next step checks the pool again.
    if problems.pool != nil { pendingDocument = document }
    guard problems.pool == nil, var overlay = Overlay(pool: pool, range: document.range) else {
      return
    }
    for node in document.nodes {
      let name = node.peer.name
      overlay.members[name] = node.members ?? earlier?.members[name]
      overlay.crossNetworkRules[name] = node.crossNetworkRules ?? earlier?.crossNetworkRules[name]
      if node.isDisconnected { overlay.unreachableNodes.insert(name) }
    }
    disconnected = overlay.unreachableNodes
    overlay.unreachableNodes.formUnion(silentPeers)
    if overlay.range != earlier?.range {
      networks.closeTunnel()
      nextCheck = (.now, .zero)
    }
    do throws(NodeError) {
      try networks.set(overlay)
      problems.members = nil
    } catch {
      problems.members = "\(error)"
      // The next step tries again.
      pendingDocument = document
    }
  }

  /// Saves the list of peers, and opens, configures or closes the tunnel to match it.
  private func reconcileTunnel() async {
    let wanted = peers
    var endpoints: [String: SocketAddress] = [:]
    for peer in wanted {
      endpoints[peer.name] = try? await Resolver.addresses(of: peer.host, port: peer.port, by: .now + .seconds(2)).first
    }
    // Daemons on one host need no tunnel to each other, and would get in each other's way.
    let isAlone = wanted.allSatisfy {
      endpoints[$0.name].flatMap { IPNetwork(address: $0.host) }?.isAssignedToHost == true
    }
    do {
      if wanted != configuredPeers || leaderMTU != savedLeaderMTU {
        let saved = SavedPeers(link: networks.tunnel, peers: wanted, tunnelMTU: leaderMTU)
        try Files.replace(folder + "/peers.json", with: saved.json.bytes(), durable: true)
        savedLeaderMTU = leaderMTU
      }
      guard let wireGuard, networks.overlay != nil, problems.pool == nil, !isAlone else {
        networks.closeTunnel()
        reachedPeers = []
        configuredPeers = wanted
        return
      }
      try open(wireGuard)
      try configurePeers(wireGuard, with: wanted, at: endpoints)
      problems.tunnel = networks.firewallAdvice
    } catch { problems.tunnel = "\(error)" }
  }

  /// Opens the tunnel and sets its key and port, unless it is open and routed already.
  private func open(_ wireGuard: WireGuard) throws {
    if isTunnelOpen, try networks.hasRouteToTunnel() { return }
    let isNew = !networks.hasTunnel
    do {
      try networks.openTunnel(mtu: ownMTU ?? leaderMTU, create: wireGuard.create)
      try wireGuard.listen(on: port)
      isTunnelOpen = true
    } catch {
      if isNew { networks.closeTunnel() }
      throw error
    }
  }

  /// Adds, updates and removes the peers of the tunnel, and records which of them are reached.
  private func configurePeers(_ wireGuard: WireGuard, with wanted: [OverlayPeer], at endpoints: [String: SocketAddress])
    throws
  {
    let present = try wireGuard.peers()
    for key in present.keys where !wanted.contains(where: { $0.publicKey == key }) { try wireGuard.remove(key) }
    for peer in wanted {
      let current = present[peer.publicKey]
      // WireGuard follows a peer to where its packets come from, which is left alone while that works.
      let keepsEndpoint =
        current?.isReached == true && configuredPeers.contains { $0.host == peer.host && $0.port == peer.port }
      let endpoint = keepsEndpoint || current?.endpoint == endpoints[peer.name] ? nil : endpoints[peer.name]
      if current?.range != peer.range || endpoint != nil {
        try wireGuard.add(peer.publicKey, range: peer.range, at: endpoint)
      }
    }
    configuredPeers = wanted
    reachedPeers = wanted.filter { present[$0.publicKey]?.isReached == true }.map(\.name)
    let planes = wanted.compactMap { peer in
      peer.planePort.flatMap { SocketAddress(literal: present[peer.publicKey]?.endpoint?.host ?? "", port: $0) }
    }
    planeAddresses.update { $0 = planes.map(\.description) }
  }
}
