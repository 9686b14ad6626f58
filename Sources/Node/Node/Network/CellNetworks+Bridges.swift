import CLinux
import Dialer
import Glibc
import Linux
import System

/// The bridges of declared networks, and their ports.
extension CellNetworks {
  /// A link that a cell needs.
  struct Place {
    var key: NetworkKey?
    /// `nil`: a routed link.
    var network: DeclaredNetwork?
    var addresses: [IPNetwork] = []
    /// The link that it has already.
    var attachment: Attachment?
  }

  /// Makes members give up the addresses that were chosen for them and that a cell asks for. It gets them when it retries.
  func claimAddresses(of cell: CellNetwork, _ state: inout State) {
    for (key, membership) in zip(cell.keys, cell.memberships) {
      for address in membership.addresses {
        guard let holder = state.holders[address].flatMap({ state.members[$0] }),
          holder.rules.addresses(in: key).contains(address),
          !holder.rules.network.memberships.contains(where: { $0.addresses.contains(address) })
        else { continue }
        state.claimed.insert(address)
        holder.onEvent(.networkChanged)
      }
    }
  }

  /// Decides on the links of a cell, in the order of its networks. Changes nothing.
  func places(for request: Request, existing: [Attachment], _ state: State) throws(NodeError) -> [Place] {
    let cell = request.network
    if cell.hosts.values.contains(.gateway), !cell.keys.contains(where: { state.declared[$0] != nil }) {
      throw .invalid(field: "network.hosts", message: "gateway needs a declared Network")
    }
    let routed = existing.first { $0.bridge == nil && isUsable($0, in: cell.keys.first, state) }
    if cell.memberships.isEmpty { return [Place(attachment: routed)] }
    var places: [Place] = []
    for (key, membership) in zip(cell.keys, cell.memberships) {
      let field = places.isEmpty ? "network" : "network.others[\(places.count - 1)]"
      if let reason = state.refused[key] { throw .unavailable(feature: "network \(key.name)", reason: reason) }
      guard let network = state.declared[key] else {
        guard places.isEmpty, membership.addresses.isEmpty else {
          throw .invalid(
            field: places.isEmpty ? "network.address" : field,
            message: "needs a Network \(key.name), which is not declared")
        }
        places.append(Place(key: key, attachment: routed))
        continue
      }
      let kept = existing.first { link in
        link.bridge == network.number && (link.interface == 0) == places.isEmpty
          && membership.addresses.allSatisfy(link.addresses.contains)
          && link.addresses.allSatisfy { network.refusal(of: $0) == nil }
          && state.claimed.intersection(link.addresses).isSubset(of: membership.addresses)
      }
      let addresses =
        if let kept { kept.addresses } else { try choose(for: request, membership, network, state, field: field) }
      places.append(Place(key: key, network: network, addresses: addresses, attachment: kept))
    }
    return places
  }

  private func choose(
    for request: Request, _ membership: CellNetwork.Membership, _ network: DeclaredNetwork, _ state: State,
    field: String
  ) throws(NodeError) -> [IPNetwork] {
    func isTaken(_ address: IPNetwork) -> Bool { state.holders[address].map { $0 != request.id } ?? false }
    for address in membership.addresses {
      let holder = state.holders[address].flatMap { state.members[$0]?.rules.network.cell } ?? "another cell"
      guard let problem = network.refusal(of: address) ?? (isTaken(address) ? "is in use by \(holder)" : nil) else {
        continue
      }
      throw .invalid(
        field: "\(field).address\(address.isIPv6 ? "6" : "")",
        message: "in network \(membership.name), \(address) \(problem)")
    }
    func isFree(_ address: IPNetwork) -> Bool { !isTaken(address) && !state.claimed.contains(address) }
    let vacated = state.groups[network.definition.key]?.vacated ?? [:]
    let slot = request.slot?.name
    let leased = state.leases[Self.leaseKey(request.network.cell, in: network.definition.key)].map { [$0] } ?? []
    let inherited = (leased + (slot.flatMap { vacated[$0] }?.addresses ?? [])).filter(isFree)
    let reserved = Set(vacated.values.flatMap(\.addresses)).union(state.leases.values)
    let name = slot ?? request.network.cell
    let addresses = network.ranges.compactMap { range -> IPNetwork? in
      if let address = (membership.addresses + inherited).first(where: range.contains) { return address }
      return DeclaredNetwork.freeAddress(in: range, for: name) { !isFree($0) || reserved.contains($0) }
        ?? DeclaredNetwork.freeAddress(in: range, for: name) { !isFree($0) }
    }
    let count = state.bridges[network.number]?.count ?? 0
    guard addresses.count == network.ranges.count, count < DeclaredNetwork.membersMax else {
      throw .unavailable(feature: "network \(membership.name)", reason: "it is full with \(count) members")
    }
    return addresses
  }

  /// Creates the bridge of a network unless it has members, or takes over that of an earlier daemon.
  func raise(
    _ network: DeclaredNetwork, _ state: inout State, _ links: borrowing NetworkLinks, _ surroundings: Surroundings
  )
    throws
  {
    guard state.bridges[network.number] == nil else { return }
    let name = rules(state).bridge(network.number)
    if !state.hasBridgeTable {
      try PacketFilter.apply(rules(state).bridgeBase)
      state.hasBridgeTable = true
    }
    if if_nametoindex(name) == 0 {
      if let other = occupied(surroundings).first(where: { network.ranges.contains(where: $0.range.overlaps) }) {
        throw NodeError.unavailable(
          feature: "network \(network.definition.key.name)", reason: "its range overlaps \(other.what)")
      }
      try links.makeBridge(NetworkLinks.End(name: name, hardwareAddress: Self.nodeHardware), mtu: surroundings.mtu)
    }
    // From here on `release` reverts it.
    state.bridges[network.number] = []
    state.isStale = true
    try Surroundings.set("ipv4/conf/\(name)/forwarding", "1")
    // ARP is answered for the gateway only.
    try Surroundings.set("ipv4/conf/\(name)/arp_ignore", "1")
    if network.definition.hasIPv6 {
      try Surroundings.set("ipv6/conf/\(name)/accept_ra", "0")
      try Surroundings.set("ipv6/conf/\(name)/disable_ipv6", "0")
    } else {
      // The node may have no IPv6.
      try? Surroundings.set("ipv6/conf/\(name)/disable_ipv6", "1")
    }
    let index = if_nametoindex(name)
    try links.setUp(index)
    for range in network.ranges { try links.add(address: range.address(1).address, length: range.length, to: index) }
  }

  /// Removes the bridges that have no members.
  func releaseBridges(_ state: inout State) {
    for (number, members) in state.bridges where members.isEmpty {
      let ranges = rules(state).networks[number]?.ranges ?? []
      state.claimed = state.claimed.filter { address in !ranges.contains { $0.contains(address) } }
      state.bridges[number] = nil
      state.retired[number] = nil
      state.isStale = true
      // During adoption it may have members that are not known yet.
      if state.found == nil { try? NetworkLinks().remove(rules(state).bridge(number)) }
    }
  }

  func makePort(
    _ state: inout State, _ id: String, _ place: Place, interface: Int, _ links: borrowing NetworkLinks,
    _ namespace: Int32, mtu: UInt32
  ) throws(SystemError) -> Attachment {
    var port = Attachment(
      link: "", index: 0, interface: interface, bridge: place.network?.number, addresses: place.addresses,
      bandwidth: Bandwidth())
    repeat {
      state.nextPort = (state.nextPort + 1) & 0xf_ffff
      port.link = prefix + "p" + String(state.nextPort, radix: 16)
    } while if_nametoindex(port.link) != 0
    try links.makePair(
      NetworkLinks.End(name: port.link, hardwareAddress: Self.nodeHardware), alias: port.alias(cell: id),
      NetworkLinks.End(name: "eth\(interface)", hardwareAddress: port.hardware), namespace: namespace, mtu: mtu)
    port.index = if_nametoindex(port.link)
    // The node may have no IPv6.
    try? Surroundings.set("ipv6/conf/\(port.link)/disable_ipv6", "1")
    return port
  }

  /// Configures both ends of a port. What exists already stays.
  func configure(
    port: Attachment, in network: DeclaredNetwork, bridge name: String, _ links: borrowing NetworkLinks,
    _ inside: borrowing NetworkLinks, namespace: Int32, isJail: Bool
  ) throws(SystemError) {
    let (bridge, far) = (if_nametoindex(name), try inside.index(of: "eth\(port.interface)"))
    try inside.setUp(far)
    try links.setUp(port.index)
    try links.attach(port.index, to: bridge, for: port.hardware)
    for (address, range) in zip(port.addresses, network.ranges) {
      try links.add(neighbor: address.address, hardwareAddress: port.hardware, on: bridge)
      try inside.add(neighbor: range.address(1).address, hardwareAddress: Self.nodeHardware, on: far)
      guard isJail else {
        try inside.add(address: address.address, length: range.length, to: far)
        continue
      }
      // A jail has no address: it answers for its guest, at once, and sends everything to the gateway.
      try GuestLink.forward(address.address, inside)
      try inside.add(proxy: address.address, on: far)
      let settings =
        ["ipv\(address.isIPv6 ? 6 : 4)/neigh/eth0/proxy_delay"] + (address.isIPv6 ? ["ipv6/conf/eth0/proxy_ndp"] : [])
      for setting in settings {
        let status = clinux_enable_in(namespace, "/proc/sys/net/" + setting)
        if status < 0 { throw SystemError("write", setting, errno: -status) }
      }
    }
  }

  // MARK: Bandwidth

  func intermediate(of attachment: Attachment) -> String {
    prefix + "i" + String(attachment.index & 0xf_ffff, radix: 16)
  }

  /// Limits a link at its end on the node, which the cell cannot change.
  func limit(_ attachment: inout Attachment, to wanted: Bandwidth, _ links: borrowing NetworkLinks) throws(SystemError)
  {
    guard attachment.bandwidth != wanted else { return }
    attachment.bandwidth = nil
    // Removing fails where there was no limit.
    if let rate = wanted.ingress {
      try links.limit(attachment.index, bytesPerSecond: UInt64(clamping: rate))
    } else {
      try? links.removeLimit(attachment.index)
    }
    let name = intermediate(of: attachment)
    if let rate = wanted.egress {
      if if_nametoindex(name) == 0 { try links.makeIntermediate(name) }
      try? Surroundings.set("ipv6/conf/\(name)/disable_ipv6", "1")
      try links.setUp(if_nametoindex(name))
      try links.limit(if_nametoindex(name), bytesPerSecond: UInt64(clamping: rate))
      do throws(SystemError) { try links.redirect(attachment.index, through: if_nametoindex(name)) } catch {
        if error.errno != EEXIST { throw error }
      }
    } else if if_nametoindex(name) != 0 {
      try? links.removeRedirection(attachment.index)
      try links.remove(name)
    }
    attachment.bandwidth = wanted
  }
}
