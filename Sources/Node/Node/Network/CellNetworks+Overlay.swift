import Dialer
import Glibc
import JSON
import Linux
import System

/// The operations that the cluster service performs on the networks of its node.
extension DeclaredNetworks {
  /// The name of the link that leads to the other nodes.
  public var tunnel: String { networks.tunnel }
  public var overlay: Overlay? { networks.state.withLock { $0.overlay } }

  /// Sets the function that is called when ``members`` may have changed. It must not block or call the node.
  public func follow(_ follower: (@Sendable () -> Void)?) { networks.state.withLock { $0.follower = follower } }

  /// The network members on this node, in a stable order.
  public var members: [NetworkMember] {
    networks.state.withLock { state in
      guard let range = state.overlay?.range else { return [] }
      return state.members.sorted { $0.key < $1.key }.filter { !$0.value.rules.network.memberships.isEmpty }.map {
        NetworkMember(
          $1.rules, in: range, serves: state.servingReplicas.contains($0), services: state.services[$0] ?? [])
      }
    }
  }

  /// Returns the reason why this node cannot take its addresses from a pool, or `nil` if it can.
  public func obstacle(to pool: IPNetwork) -> String? {
    do throws(NodeError) { try CellNetworks.checkSupport("cluster.pool") } catch {
      return "it needs a daemon that runs as root, and the package nftables"
    }
    guard networks.options.pool.length > 8 else { return "network.pool must be smaller than a /8" }
    guard let surroundings = try? Surroundings.look() else { return "the node's routes cannot be read" }
    let declared = networks.state.withLock { state in
      state.declared.values.flatMap(\.ranges).filter { state.overlay?.range.contains($0) != true }
    }
    let taken =
      [(networks.options.pool, "network.pool")] + declared.map { ($0, "the range \($0) of a Network") }
      + surroundings.networks.map { ($0.network, "the node's route to \($0.network) through \($0.link)") }
    return taken.first { $0.0.overlaps(pool) }.map { "cluster.pool, \(pool), overlaps \($0.1)" }
  }

  /// Advice on what to do about another firewall that drops the packets of cells, if there is one.
  public var firewallAdvice: String? { networks.state.withLock { networks.advice(&$0) } }

  /// Applies an overlay at once, and saves it for the daemon's next start. After a failure, the same overlay may be set
  /// again.
  public func set(_ overlay: Overlay) throws(NodeError) {
    if overlay != self.overlay { try networks.saveFile(overlay.json, as: "overlay") }
    try networks.state.withLock { state throws(NodeError) in
      if overlay.range != state.overlay?.range {
        state.isStale = true
        state.follower?()
      }
      let earlier = exchange(&state.overlay, with: overlay)
      defer { networks.publishRemoteNames(since: earlier, state) }
      state.remote = RemoteMembers(overlay)
      var failure: NodeError?
      for key in state.groups.keys { do throws(NodeError) { try networks.span(key, &state) } catch { failure = error } }
      for member in state.members.values where !member.rules.attachments.allSatisfy({ networks.isUsable($0, state) }) {
        member.onEvent(.networkChanged)
      }
      state.hasRemoteChanges = true
      if state.hasTable { try networks.update(&state, "") }
      if let failure { throw failure }
    }
  }

  /// Saves the addresses of ``members`` so that they survive a reboot, since other nodes may not learn new ones for a
  /// long time.
  ///
  /// - Parameter isReporting: Whether the current addresses are being reported to the leader, so that those of removed
  ///   cells can be freed.
  public func keepAddresses(isReporting: Bool) throws(NodeError) {
    let leases = networks.state.withLock { state -> [String: IPNetwork]? in
      var leases = isReporting ? [:] : state.leases
      for member in state.members.values.map(\.rules) {
        for key in member.network.keys {
          let address = member.addresses(in: key).first { state.overlay?.range.contains($0) == true }
          leases[CellNetworks.leaseKey(member.network.cell, in: key)] = address
        }
      }
      return exchange(&state.leases, with: leases) == leases ? nil : leases
    }
    if let leases {
      try networks.saveFile(.object(JSONObject(leases.map { ($0.key, .string("\($0.value)")) })), as: "addresses")
    }
  }

  public var hasTunnel: Bool { networks.hasTunnel }

  /// Returns whether a route leads through the tunnel. It is `false` if another program has taken the link down or
  /// removed its address.
  public func hasRouteToTunnel() throws -> Bool {
    let index = if_nametoindex(tunnel)
    return try NetworkLinks().routes(isIPv6: false).contains { $0.link == index }
  }

  /// Sets up the tunnel's link, address and route. The filter rules are loaded first, so that the tunnel is never
  /// without them.
  ///
  /// - Parameters:
  ///   - mtu: The largest packet in the tunnel. With `nil`, it is the largest that fits the node's default route.
  ///   - create: Creates the link. It is called only if the link does not exist.
  public func openTunnel(mtu: UInt32?, create: () throws -> Void) throws {
    try networks.state.withLock { state in
      guard let overlay = state.overlay else { return }
      let links = try NetworkLinks()
      if let other = try links.all().first(where: { $0.name.hasPrefix(CellNetworks.tunnelPrefix) && $0.name != tunnel })
      {
        throw NodeError.unavailable(feature: "a tunnel", reason: "another daemon on this host has one, \(other.name)")
      }
      if !state.hasTable { try networks.rebuild(&state) }
      state.loop = try state.loop ?? networks.startLoop()
      if !networks.hasTunnel { try create() }
      try Surroundings.set("ipv4/conf/\(tunnel)/forwarding", "1")
      // The node may have no IPv6.
      try? Surroundings.set("ipv6/conf/\(tunnel)/disable_ipv6", "1")
      let wireGuardOverheadBytes: UInt32 = 80
      try links.setUp(if_nametoindex(tunnel), mtu: mtu ?? Surroundings.look().mtu - wireGuardOverheadBytes)
      try links.add(address: overlay.range.address(1).address, length: overlay.pool.length, to: if_nametoindex(tunnel))
      // The kernel adds the route by itself only when the address is new.
      if try !hasRouteToTunnel() {
        try links.add(
          routeTo: overlay.pool.address, length: overlay.pool.length, gateway: nil, through: if_nametoindex(tunnel))
      }
    }
  }

  public func closeTunnel() {
    networks.state.withLock { state in
      guard networks.hasTunnel else { return }
      try? NetworkLinks().remove(tunnel)
      if state.members.isEmpty { networks.tidyUp(&state) }
    }
  }
}

extension CellNetworks {
  static let tunnelPrefix = "aew"

  var hasTunnel: Bool { if_nametoindex(tunnel) != 0 }

  /// Reads `NAME.json` from the folder that holds the file of the declared networks.
  static func loadFile(_ name: String, beside file: String) -> JSON? {
    try? JSON.parse(Files.read(file.replacing("networks.json", with: name + ".json"), limit: 256 << 20))
  }

  fileprivate func saveFile(_ json: JSON, as name: String) throws(NodeError) {
    do throws(SystemError) {
      try Files.replace(
        file.replacing("networks.json", with: name + ".json"), with: json.bytes(.compact), durable: true)
    } catch { throw NodeError(error, step: "network") }
  }

  /// Returns the key of a cell's address in a network. It is unambiguous, since the names of cells and networks have no
  /// spaces.
  static func leaseKey(_ cell: String, in key: NetworkKey) -> String { "\(cell) \(key.name) \(key.owner)" }

  /// Returns the address of the routed link with the given number.
  func address(_ number: UInt32, _ state: State) -> IPNetwork {
    guard let overlay = state.overlay, number >= Overlay.firstLinkNumber else { return options.pool.address(number) }
    return overlay.pool.address(number - Overlay.firstLinkNumber)
  }

  /// Returns whether a link can stay as it is. A link from before the node had its range cannot, once members on other
  /// nodes must reach it.
  func isUsable(_ link: Attachment, in key: NetworkKey? = nil, _ state: State) -> Bool {
    guard let overlay = state.overlay, let address = link.addresses.first else { return true }
    let key = key ?? link.network
    if link.bridge != nil { return key.flatMap { state.declared[$0]?.number } == link.bridge }
    guard address == self.address(UInt32(link.link.dropFirst(prefix.count), radix: 16) ?? 0, state) else {
      return false
    }
    return overlay.range.contains(address)
      || !overlay.pool.contains(address) && key.map(state.remote.linkedNetworks.contains) != true
  }

  /// Gives a declared network with members on other nodes a part of this node's range, and a new bridge.
  func span(_ key: NetworkKey, _ state: inout State) throws(NodeError) {
    guard let overlay = state.overlay, var network = state.declared[key], !overlay.range.contains(network.ranges[0]),
      overlay.pool.contains(network.ranges[0]) || network.definition.spans && state.remote.linkedNetworks.contains(key)
    else { return }
    let members = (state.groups[key]?.members ?? []).compactMap { state.members[$0]?.rules.network }
    // A network with static addresses keeps its range. The scheduler places its members on the same node.
    if members.contains(where: { $0.memberships.contains { $0.name == key.name && !$0.addresses.isEmpty } }) { return }
    let old = network
    if let free = freeBridgeRange(state) {
      network.ranges[0] = free
    } else if let (other, idle) = state.declared.first(where: {
      state.bridges[$1.number] == nil && overlay.range.contains($1.ranges[0])
    }) {
      state.declared[other]?.ranges[0] = network.ranges[0]
      network.ranges[0] = idle.ranges[0]
    } else {
      throw .unavailable(
        feature: "network \(key.name)",
        reason: "this node's part of cluster.pool is used up by other networks; set local: true for some")
    }
    if state.bridges[old.number] != nil { state.retired[old.number] = old }
    network.number = freeNumber(state)
    state.declared[key] = network
    state.isStale = true
    try store(state)
  }

  /// Returns a part of this node's range that no declared network uses.
  func freeBridgeRange(_ state: State) -> IPNetwork? {
    let taken = state.declared.values.flatMap(\.ranges).filter { state.overlay?.range.contains($0) == true }
    return state.overlay?.bridgeRanges.first { !taken.contains(where: $0.overlaps) }
  }

  /// Returns the nft commands that replace the rules for members on other nodes.
  func overlayRules(_ state: State) -> String {
    guard let overlay = state.overlay else { return "" }
    let rules = rules(state)
    var text = rules.withoutRemoteMembers
    for key in state.remote.linkedNetworks.sorted(by: { ($0.owner, $0.name) < ($1.owner, $1.name) }) {
      let localMembers = (state.groups[key]?.members ?? []).compactMap { state.members[$0]?.rules }
      guard !localMembers.isEmpty else { continue }
      let remoteIDs = state.remote.groups[key]?.members ?? []
      let remoteMembers = remoteIDs.compactMap { state.remote.members[$0] }
      let policy = state.declared[key]?.definition
      var outsiders: [FilterRules.Member] = []
      if policy?.admitsOtherNetworks == true {
        outsiders = state.remote.members.filter { !remoteIDs.contains($0.key) }.map(\.value)
      }
      text += rules.connecting(localMembers, with: remoteMembers, outsiders: outsiders, in: key, policy: policy)
    }
    // These come last, since they refuse what the sender's egress does not allow, which members do not need.
    for (_, crossing) in overlay.crossNetworkRules.sorted(by: { $0.key < $1.key }) {
      for departure in crossing.departures {
        let senders = state.members.values.map(\.rules).filter { departure.senders.contains($0.network.senderName) }
        let addresses = senders.flatMap(\.addresses).filter { overlay.range.contains($0) }
        text += rules.departing(from: addresses, to: departure.receivers)
      }
    }
    return text
  }

  /// Returns whether one of a cell's networks has connections with other nodes.
  func hasRemotePeers(_ network: CellNetwork, _ state: State) -> Bool {
    network.keys.contains { state.remote.linkedNetworks.contains($0) }
  }
}
