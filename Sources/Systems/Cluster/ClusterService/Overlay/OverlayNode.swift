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

/// A node's side of the networks that span nodes: keeps its tunnel and its networks as the leader has last described them.
actor OverlayNode {
  /// For a tunnel that has ended, and for peers that have changed their address.
  private static let lookInterval = Duration.seconds(5)
  /// After this long, the control loop has decided which of the adopted cells serve.
  private static let startTime = Duration.seconds(2)

  /// For the answer of a peer, which outlasts one lost packet.
  private static let probeTime = Duration.seconds(2)
  /// So many unanswered probes in a row overrule a leader that has not noticed a loss, or is lost itself.
  private static let missesMax = 2

  /// Where the tunnel finds the control planes, whatever they have last announced.
  nonisolated let planeAddresses = Monitor<[String]>([])
  private let report = Monitor<OverlayReport?>(nil)
  /// The peers that are probed: those with members in this node's networks, and all while there is no leader.
  private let watched = Monitor<[OverlayPeer]>([])
  private let networks: DeclaredNetworks
  private let folder: String
  private let port: UInt16
  private let steps = WorkQueue<Never>()
  private let executor = QueueExecutor("aether.overlay")
  private let logger = Logger("overlay")
  private let knowsMembersAt: ContinuousClock.Instant
  private var wireGuard: WireGuard?
  /// Why there is none.
  private var lack = "cluster.tunnelPort is 0"
  private var peers: [OverlayPeer]
  /// Those that the tunnel has.
  private var configured: [OverlayPeer]
  private var reached: [String] = []
  /// The peers that the leader does not reach.
  private var disconnected: Set<String> = []
  /// What the probes have shown of each watched peer, by its name.
  private var liveness: [String: PeerLiveness] = [:]
  private var isOpen = false
  /// To the leader.
  private var isTalking = false
  /// Not applied yet.
  private var document: JSON?
  private var problems: (pool: String?, members: String?, tunnel: String?)
  private var look: (at: ContinuousClock.Instant, pause: Duration) = (.now, .zero)

  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  init(_ networks: DeclaredNetworks, state: String, port: UInt16) {
    self.networks = networks
    self.port = port
    folder = SavedNode.folder(in: state)
    peers = Self.saved(in: folder)?["peers"].items.map(OverlayPeer.init) ?? []
    configured = peers
    knowsMembersAt = .now + (networks.members.isEmpty ? .zero : Self.startTime)
  }

  private static func saved(in folder: String) -> JSON? { try? JSON.parse(Files.read(folder + "/peers.json")) }

  /// For `aetherd end-work`.
  static func removeTunnel(state: String) {
    if let link = saved(in: SavedNode.folder(in: state))?["link"]?.stringValue { try? NetworkLinks().remove(link) }
  }

  /// For a daemon that is in no cluster, or no longer.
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

  /// - Parameter leader: its name, and the host at which this node has reached it.
  func talk(over stream: any Tunnel, to leader: (name: String, host: String)?) async throws {
    defer {
      isTalking = false
      steps.wake()
    }
    try await race(
      on: globalConcurrentExecutor,
      [
        { [report] in try await stream.sendDocuments(of: report) { $0?.json } },
        { try await stream.receiveDocuments { await self.take($0, from: leader) } },
      ])
  }

  /// On the leader itself.
  nonisolated func talk(to directory: OverlayDirectory, as name: String) async throws {
    let reporting: Job = { [report] in
      var sent: OverlayReport?
      while true {
        let next = try await report.when { $0 == sent ? nil : $0 }
        await directory.take(next, of: name)
        sent = next
      }
    }
    let following: Job = {
      var taken: JSON?
      while true {
        let next = try await directory.documents.when { all -> JSON? in
          guard let own = all[name], own != taken else { return .none }
          return own
        }
        await self.take(next, from: nil)
        taken = next
      }
    }
    try await race(on: globalConcurrentExecutor, [reporting, following])
  }

  private func take(_ document: JSON, from leader: (name: String, host: String)?) {
    self.document = document
    isTalking = true
    var told = document["nodes"].items.map(OverlayPeer.init)
    // Behind a NAT, the leader does not know its own address.
    for index in told.indices where told[index].name == leader?.name { told[index].host = leader?.host ?? "" }
    if told != peers { look = (.now, .zero) }
    peers = told
    steps.wake()
  }

  /// It is no longer a member of the cluster.
  func forgetOthers() {
    guard let overlay = networks.overlay, !peers.isEmpty else { return }
    take(["pool": .string("\(overlay.pool)"), "range": .string("\(overlay.range)")], from: nil)
  }

  // MARK: The node

  /// Until the task is cancelled. The tunnel stays.
  func run() async {
    do { if port > 0 { wireGuard = try WireGuard(link: networks.tunnel, keyFile: folder + "/wireguard.key") } } catch {
      lack = "\(error)"
    }
    networks.follow(steps.wake)
    defer { networks.follow(nil) }
    steps.wake()
    let watching = Task { try await watchPeers() }
    defer { watching.cancel() }
    await steps.run(pause: .milliseconds(20)) { _ in await step() }
  }

  /// Names lead to the members on nodes that answer.
  private func watchPeers() async throws {
    while true {
      let probes = try await watched.when { $0.isEmpty ? nil : $0 }.compactMap { peer in
        IPNetwork(peer.range).map { (peer: peer, probe: PeerProbe($0)) }
      }
      try await Task.sleep(for: Self.probeTime)
      record(probes.map { (peer: $0.peer, isAnswered: $0.probe.isAnswered) })
      guard var overlay = networks.overlay else { continue }
      overlay.away = isTalking ? disconnected.union(silent) : peerNames(withMisses: 1)
      guard overlay != networks.overlay else { continue }
      do throws(NodeError) { try networks.set(overlay) } catch {
        logger.error("cannot note which nodes are away", ["error": .init(error)])
      }
    }
  }

  private func record(_ results: [(peer: OverlayPeer, isAnswered: Bool)]) {
    // Reading the tunnel's counters starts a program, so it is done only when they can make a difference.
    let needsCounters = results.contains { !$0.isAnswered && liveness[$0.peer.name]?.hasAnswered != true }
    // A tunnel that cannot be read has no sign of life to offer. `alignTunnel` reports why.
    let tunnelPeers = needsCounters ? try? wireGuard?.peers() : nil
    for (peer, isAnswered) in results {
      let receivedBytes = tunnelPeers?[peer.publicKey]?.receivedBytes
      liveness[peer.name, default: PeerLiveness()].record(isAnswered: isAnswered, receivedBytes: receivedBytes)
    }
  }

  private func peerNames(withMisses count: Int) -> Set<String> {
    Set(liveness.filter { $0.value.misses >= count }.keys)
  }

  private var silent: Set<String> { peerNames(withMisses: Self.missesMax) }

  private func choosePeersToWatch() {
    let members = networks.overlay?.members ?? [:]
    let sharing = peers.filter { members[$0.name]?.isEmpty == false }
    let chosen: [OverlayPeer] = !networks.hasTunnel ? [] : isTalking ? sharing : peers
    let names = Set(chosen.map(\.name))
    liveness = liveness.filter { names.contains($0.key) }
    watched.update { $0 = chosen }
  }

  private func step() async -> Duration? {
    if let document = document.take(), wireGuard != nil { apply(document) }
    if look.at <= .now {
      // A handshake takes a moment.
      look.pause = min(max(look.pause * 1.5, .milliseconds(50)), Self.lookInterval)
      look.at = .now + look.pause
      await alignTunnel()
    }
    choosePeersToWatch()
    var new = OverlayReport()
    new.publicKey = problems.pool == nil ? wireGuard?.publicKey : nil
    new.port = port
    new.range = networks.overlay?.range
    new.problem = wireGuard == nil ? lack : problems.pool ?? problems.members ?? problems.tunnel
    new.peers = new.problem == nil ? reached : []
    new.members = .now < knowsMembersAt ? nil : networks.members
    if let problem = new.problem, problem != report.value?.problem, !peers.isEmpty {
      logger.warning("networks cannot span to this node", ["reason": .string(problem)])
    }
    do throws(NodeError) { try networks.keepAddresses(isTold: isTalking && new.members != nil) } catch {
      logger.error("cannot save the addresses of cells", ["error": .init(error)])
    }
    report.update { $0 = new }
    return new.members == nil ? .milliseconds(100) : peers.isEmpty && document == nil ? nil : max(.zero, look.at - .now)
  }

  private func apply(_ document: JSON) {
    let earlier = networks.overlay
    guard let pool = IPNetwork(document["pool"].text) else { return }
    problems.pool = pool == earlier?.pool ? nil : networks.obstacle(to: pool)
    // The next step looks again.
    if problems.pool != nil { self.document = document }
    guard problems.pool == nil, var overlay = Overlay(pool: pool, range: IPNetwork(document["range"].text)) else {
      return
    }
    for node in document["nodes"].items {
      let name = node["name"].text
      overlay.members[name] = node["members"]?.arrayValue?.compactMap(NetworkMember.init) ?? earlier?.members[name]
      if node["away"] == true { overlay.away.insert(name) }
    }
    disconnected = overlay.away
    overlay.away.formUnion(silent)
    if overlay.range != earlier?.range {
      networks.closeTunnel()
      look = (.now, .zero)
    }
    do throws(NodeError) {
      try networks.set(overlay)
      problems.members = nil
    } catch {
      problems.members = "\(error)"
      // The next step tries again.
      self.document = document
    }
  }

  private func alignTunnel() async {
    let wanted = peers
    var endpoints: [String: SocketAddress] = [:]
    for peer in wanted {
      endpoints[peer.name] = try? await Resolver.addresses(of: peer.host, port: peer.port, by: .now + .seconds(2)).first
    }
    // Daemons on one host need no tunnel to each other, and would get in each other's way.
    let isAlone = wanted.allSatisfy { endpoints[$0.name].flatMap { IPNetwork(address: $0.host) }?.isOwn == true }
    do {
      if wanted != configured {
        let saved: JSON = ["link": .string(networks.tunnel), "peers": .array(wanted.map(\.json))]
        try Files.replace(folder + "/peers.json", with: saved.bytes(), durable: true)
      }
      guard let wireGuard, networks.overlay != nil, problems.pool == nil, !isAlone else {
        networks.closeTunnel()
        reached = []
        configured = wanted
        return
      }
      try open(wireGuard)
      try align(wireGuard, with: wanted, at: endpoints)
      problems.tunnel = networks.firewallAdvice
    } catch { problems.tunnel = "\(error)" }
  }

  private func open(_ wireGuard: WireGuard) throws {
    if isOpen, try networks.hasRouteToTunnel() { return }
    let isNew = !networks.hasTunnel
    do {
      try networks.openTunnel(create: wireGuard.create)
      try wireGuard.listen(on: port)
      isOpen = true
    } catch {
      if isNew { networks.closeTunnel() }
      throw error
    }
  }

  private func align(_ wireGuard: WireGuard, with wanted: [OverlayPeer], at endpoints: [String: SocketAddress]) throws {
    let present = try wireGuard.peers()
    for key in present.keys where !wanted.contains(where: { $0.publicKey == key }) { try wireGuard.remove(key) }
    for peer in wanted {
      let known = present[peer.publicKey]
      // WireGuard follows a peer to where its packets come from, which is left alone while that works.
      let keeps = known?.isReached == true && configured.contains { $0.host == peer.host && $0.port == peer.port }
      let endpoint = keeps || known?.endpoint == endpoints[peer.name] ? nil : endpoints[peer.name]
      if known?.range != peer.range || endpoint != nil {
        try wireGuard.add(peer.publicKey, range: peer.range, at: endpoint)
      }
    }
    configured = wanted
    reached = wanted.filter { present[$0.publicKey]?.isReached == true }.map(\.name)
    let planes = wanted.compactMap { peer in
      peer.planePort.flatMap { SocketAddress(literal: present[peer.publicKey]?.endpoint?.host ?? "", port: $0) }
    }
    planeAddresses.update { $0 = planes.map(\.description) }
  }
}
