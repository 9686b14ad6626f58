import Glibc
import Linux
import System

/// Cells join and leave.
extension CellNetworks {
  /// What a cell tells when it connects.
  struct Request {
    var id: String
    var network: CellNetwork
    /// A process in the cell's network namespace.
    var pid: Int32
    var isJail: Bool
    var replicaOf: String?
    var onEvent: @Sendable (Event) -> Void

    var slot: ReplicaSlot? { replicaOf == nil ? nil : ReplicaSlot(cell: network.cell) }
  }

  static func checkSupport(_ feature: String) throws(NodeError) {
    if geteuid() != 0 {
      throw .unavailable(feature: feature, reason: "networks need a daemon that runs as root; remove \(feature)")
    }
    if PacketFilter.program == nil {
      throw .unavailable(feature: feature, reason: "the program nft is missing (package nftables)")
    }
  }

  /// Gives a cell the links that its networks ask for. Those that it has, also from an earlier daemon, stay with their
  /// connections where they fit. A cell that was not connected before has no link when this throws.
  func connect(_ request: Request) throws(NodeError) {
    try Self.checkSupport("spec.network")
    let isNew = state.withLock { $0.members[request.id] == nil }
    do {
      let namespace = try FileDescriptor.network(of: request.pid).release()
      defer { Glibc.close(namespace) }
      try state.withLock { state in
        // The names follow the rules, so that an address in an answer can be reached.
        defer { publishNames(of: request.id, &state) }
        try connect(&state, request, namespace)
      }
    } catch {
      if isNew { disconnect(request.id, removesLink: true) }
      throw NodeError(error, step: "network")
    }
  }

  private func connect(_ state: inout State, _ request: Request, _ namespace: Int32) throws {
    let (id, network) = (request.id, request.network)
    let surroundings = try look(&state)
    let old = state.members[id]
    let existing = old?.rules.attachments ?? state.found?[id] ?? []
    for key in network.keys { try span(key, &state) }
    claimAddresses(of: network, &state)
    let places = try places(for: request, existing: existing, state)
    if places.contains(where: { $0.network == nil }) { try checkPools(surroundings) }
    // No link may exist before the rules that filter it.
    if !state.hasTable { try rebuild(&state) }
    state.found?[id] = nil

    let before = old.map { (adding: self.rules(state).adding($0.rules), removing: leave(&state, id, $0)) }
    let kept = places.compactMap(\.attachment)
    for attachment in existing where !kept.contains(attachment) {
      detach(attachment, of: id, &state, removesLink: true)
    }
    var member = Member(
      rules: FilterRules.Member(attachments: kept, network: network, replicaOf: request.replicaOf),
      resolver: old?.resolver, supervisorPid: request.pid, onEvent: request.onEvent)
    var failure: (any Error)?
    do { try attach(&member, at: places, request, namespace, surroundings, &state) } catch { failure = error }
    member.rules.key = String(member.rules.attachments.first?.link.dropFirst(prefix.count) ?? "")
    for pattern in network.egress.patterns {
      member.known[pattern] = old?.known[pattern] ?? state.foundKnown[self.rules(state).set(pattern, member.rules.key)]
    }
    // From here on `disconnect` reverts it.
    join(&state, id, &member)
    state.members[id] = member
    releaseBridges(&state)
    let rules = self.rules(state)
    let isSame =
      before?.adding == rules.adding(member.rules) && (old?.rules.network == network || !hasRemotePeers(network, state))
    if state.found == nil, state.isStale || !isSame {
      var commands = before?.removing ?? ""
      if let group = member.rules.group, let key = network.keys.first, state.groups[key]?.routedCount == 1 {
        commands += rules.adding(group: group)
      }
      state.hasRemoteChanges = true
      try update(&state, commands + rules.adding(present(member)) + (state.direct[id] == nil ? "" : directRules(state)))
    }
    if let failure { throw failure }
    if member.resolver == nil { try startResolver(request, namespace, &state) }
    request.onEvent(.advice(isForwarded(id, state) ? advice(&state) : nil))
  }

  /// Listing all links and routes takes time in proportion to the cells, so many that start together share one look.
  private func look(_ state: inout State) throws(SystemError) -> Surroundings {
    if state.members.count >= 32, let last = state.surroundings, last.seconds == Self.seconds { return last.found }
    let found = try Surroundings.look()
    state.surroundings = (found, Self.seconds)
    return found
  }

  private func checkPools(_ surroundings: Surroundings) throws(NodeError) {
    for (pool, field) in [(options.pool, "pool"), (options.pool6, "pool6")] {
      guard let route = surroundings.collision(with: pool) else { continue }
      throw .unavailable(
        feature: "spec.network",
        reason: "the address pool of cells, \(pool), overlaps the node's route to \(route); "
          + "choose another with network.\(field) in the daemon's configuration")
    }
  }

  /// Creates the links that are missing and configures all. When it throws, `member` has those that exist.
  private func attach(
    _ member: inout Member, at places: [Place], _ request: Request, _ namespace: Int32, _ surroundings: Surroundings,
    _ state: inout State
  ) throws {
    let links = try NetworkLinks()
    let inside = try NetworkLinks(namespace: namespace)
    for (position, place) in places.enumerated() {
      if let network = place.network { try raise(network, &state, links, surroundings) }
      var attachment: Attachment
      if let existing = place.attachment {
        attachment = existing
        member.rules.attachments.removeAll { $0.link == existing.link }
      } else if place.network == nil {
        let leased = place.key.flatMap { state.leases[Self.leaseKey(request.network.cell, in: $0)] }
        let former =
          leased.flatMap { state.overlay?.number(of: $0) } ?? reclaimLink(of: request.slot, in: place.key, state, links)
        attachment = try makeLink(
          &state, request.id, isMember: place.key != nil, preferring: former, links, namespace, surroundings)
      } else {
        let used = member.rules.attachments.map(\.interface)
        let interface = position == 0 ? 0 : (1...places.count).first { !used.contains($0) } ?? position
        attachment = try makePort(
          &state, request.id, place, interface: interface, links, namespace, mtu: surroundings.mtu)
      }
      attachment.network = place.key
      defer { member.rules.attachments.insert(attachment, at: position) }
      if let network = place.network {
        state.bridges[network.number]?.insert(request.id)
        for address in attachment.addresses { state.holders[address] = request.id }
        state.claimed.subtract(attachment.addresses)
        try configure(
          port: attachment, in: network, bridge: rules(state).bridge(network.number), links, inside,
          namespace: namespace, isJail: request.isJail)
      } else {
        try configure(routed: &attachment, state, links, inside, hasIPv6: surroundings.hasIPv6, isJail: request.isJail)
      }
      // Its last holder may have been another owner's, with connections that another node keeps alive.
      if place.attachment == nil {
        state.usedAddresses.formUnion(attachment.addresses.filter { state.overlay?.range.contains($0) == true })
      }
      try Self.forgetConnections(of: attachment.addresses, among: &state.usedAddresses)
      let shared = place.network?.definition.bandwidth ?? Bandwidth()
      try limit(&attachment, to: request.network.bandwidth.bounded(by: shared), links)
    }
    let hasIPv6 = member.rules.addresses.contains(where: \.isIPv6)
    state.forwarding.add(try Forwarding.begin(surroundings.uplinks, hasIPv6: hasIPv6))
    try setDefaultRoutes(member.rules.attachments, rules(state), inside)
    if let overlay = state.overlay { try setRoute(to: overlay, member.rules.attachments, rules(state), inside) }
  }

  private func startResolver(_ request: Request, _ namespace: Int32, _ state: inout State) throws {
    if !request.isJail { try PacketFilter.apply(CellResolver.redirection, namespace: namespace) }
    state.loop = try state.loop ?? startLoop()
    let sockets = try resolverSockets(of: request, namespace, &state)
    state.members[request.id]?.resolver = sockets
  }

  private func join(_ state: inout State, _ id: String, _ member: inout Member) {
    for key in member.rules.network.keys {
      if state.groups[key] == nil {
        state.nextGroup += 1
        state.groups[key] = Group(number: state.nextGroup)
      }
      state.groups[key]?.members.insert(id)
      if let slot = member.rules.slot { state.groups[key]?.vacated[slot.name] = nil }
      if member.rules.attachments.contains(where: { $0.network == key && $0.bridge == nil }) {
        member.rules.group = state.groups[key]?.number
        state.groups[key]?.routedCount += 1
      }
      state.source?.membersChanged(key)
      state.follower?()
    }
  }

  /// - Returns: the nft commands that remove a member's rules.
  private func leave(_ state: inout State, _ id: String, _ member: Member) -> String {
    var isLast = false
    for key in member.rules.network.keys {
      guard var group = state.groups.removeValue(forKey: key) else { continue }
      group.members.remove(id)
      if member.rules.group == group.number {
        group.routedCount -= 1
        isLast = group.routedCount == 0
      }
      if !group.members.isEmpty { state.groups[key] = group }
      state.source?.membersChanged(key)
      state.follower?()
    }
    return rules(state).removing(member.rules, isLast: isLast)
  }

  /// Gives up a link. Whatever cannot be removed has gone with the cell's namespace.
  func detach(_ attachment: Attachment, of id: String, _ state: inout State, removesLink: Bool) {
    if removesLink { try? NetworkLinks().remove(attachment.link) }
    if attachment.bandwidth == nil || attachment.bandwidth?.egress != nil {
      try? NetworkLinks().remove(intermediate(of: attachment))
    }
    guard let number = attachment.bridge else { return }
    state.bridges[number]?.remove(id)
    let bridge = if_nametoindex(rules(state).bridge(number))
    for address in attachment.addresses where state.holders[address] == id {
      state.holders[address] = nil
      try? NetworkLinks().remove(neighbor: address.address, on: bridge)
    }
  }

  /// Removes the cell's network and everything that belongs to it. Does nothing if it has none.
  ///
  /// - Parameter removesLink: whether to remove its links now. Otherwise the kernel removes them with the cell's
  ///   namespace, and the caller need not wait.
  func disconnect(_ id: String, removesLink: Bool) {
    state.withLock { state in
      guard let member = state.members.removeValue(forKey: id) else { return }
      publishNames(of: id, &state)
      let leaving = leave(&state, id, member) + (state.direct[id] == nil ? "" : directRules(state))
      state.hasRemoteChanges = true
      for attachment in member.rules.attachments { detach(attachment, of: id, &state, removesLink: removesLink) }
      vacate(member.rules, &state)
      releaseBridges(&state)
      if state.found != nil { return }
      if state.members.isEmpty { return tidyUp(&state) }
      // Deleting rules waits for the kernel, so cells that end together share one run. Nothing can use their rules
      // meanwhile: the next cell's are added after these commands.
      if state.pending.isEmpty, let loop = state.loop {
        loop.execute { [weak self] in loop.schedule(after: .milliseconds(50)) { self?.flush() } }
      }
      state.pending += leaving
    }
  }

  private func flush() {
    state.withLock { state in
      // If this fails, the next change rebuilds the table.
      if !state.pending.isEmpty, !state.members.isEmpty { try? update(&state, "") }
    }
  }
}
