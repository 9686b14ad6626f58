import Dialer
import System
import Glibc
import Linux

/// Both ends of a cell's virtual Ethernet pair.
extension CellNetworks {
  func hardware(_ number: UInt32) -> [UInt8] {
    [0x02, 0xae] + withUnsafeBytes(of: (number | 0x100_0000).bigEndian) { Array($0) }
  }

  /// Creates a routed link. The offset of its address in the pool, unique on this machine, is in its name.
  ///
  /// - Parameter isMember: of a network, which may have members on other nodes.
  func makeLink(
    _ state: inout State, _ id: String, isMember: Bool, preferring former: UInt32?, _ links: borrowing NetworkLinks,
    _ namespace: Int32,
    _ surroundings: Surroundings
  ) throws -> Attachment {
    let overlay = isMember ? state.overlay : nil
    // The first address is the gateway; the last one is the broadcast address of the pool.
    let numbers = overlay?.routedNumbers ?? 2..<(1 << UInt32(min(24, 32 - options.pool.length))) - 1
    var former = former.flatMap { numbers.contains($0) ? $0 : nil }
    let leased = Set(state.leases.values)
    for _ in 0...min(numbers.count, 4096) {
      let isNew = former == nil
      if isNew { state.next &+= 1 }
      let number = former.take() ?? numbers.lowerBound + state.next % UInt32(numbers.count)
      if isNew, leased.contains(address(number, state)) { continue }
      do {
        try links.makePair(
          NetworkLinks.End(name: link(number), hardwareAddress: CellNetworks.nodeHardware), alias: id,
          NetworkLinks.End(name: "eth0", hardwareAddress: hardware(number)), namespace: namespace,
          mtu: surroundings.mtu)
        let near = if_nametoindex(link(number))
        // The node may have no IPv6.
        try? Surroundings.set("ipv6/conf/\(link(number))/accept_ra", "0")
        try links.setUp(near)
        try links.add(routeTo: address(number, state).address, gateway: nil, through: near)
        return Attachment(
          link: link(number), index: near, addresses: [address(number, state)], bandwidth: Bandwidth())
      } catch {
        if error.call != "make link" { try? links.remove(link(number)) }
        // The link of an earlier cell is about to disappear, or another daemon uses the address.
        guard error.errno == EEXIST else { throw error }
      }
    }
    throw NodeError.unavailable(
      feature: "spec.network",
      reason: overlay.map { "all addresses of \($0.routedRange), this node's part of cluster.pool, are in use" }
        ?? "all addresses of \(options.pool) are in use; enlarge network.pool")
  }

  /// Configures both ends of a routed link. Existing addresses and routes stay.
  func configure(
    routed link: inout Attachment, _ state: State, _ links: borrowing NetworkLinks, _ inside: borrowing NetworkLinks,
    hasIPv6: Bool,
    isJail: Bool
  ) throws(SystemError) {
    let number = UInt32(link.link.dropFirst(prefix.count), radix: 16) ?? 0
    link.addresses = [address(number, state)] + (hasIPv6 ? [options.pool6.address(number)] : [])
    try Surroundings.set("ipv4/conf/\(link.link)/forwarding", "1")
    try links.setUp(link.index)
    let far = try inside.index(of: "eth0")
    try inside.setUp(far)
    for address in link.addresses {
      try links.add(neighbor: address.address, hardwareAddress: hardware(number), on: link.index)
      try links.route(to: address.address, gateway: nil, through: link.index)
      if isJail {
        try GuestLink.forward(address.address, inside)
      } else {
        try inside.add(address: address.address, to: far)
      }
      try inside.add(neighbor: gateway(for: address, in: nil), hardwareAddress: CellNetworks.nodeHardware, on: far)
    }
  }

  private func gateway(for address: IPNetwork, in network: DeclaredNetwork?) -> [UInt8] {
    network?.gateways.first { $0.isIPv6 == address.isIPv6 }?.address
      ?? (address.isIPv6 ? CellNetworks.gateway6 : options.pool.address(1).address)
  }

  func setDefaultRoutes(_ attachments: [Attachment], _ rules: FilterRules, _ inside: borrowing NetworkLinks)
    throws(SystemError)
  {
    for (chosen, address) in rules.outermost(of: attachments) {
      for other in attachments where other.link != chosen.link {
        // Fails unless it had the route.
        try? inside.remove(defaultRouteVia: gateway(for: address, in: rules.network(of: other)))
      }
      try inside.route(
        to: nil, gateway: gateway(for: address, in: rules.network(of: chosen)),
        through: inside.index(of: "eth\(chosen.interface)"))
    }
  }

  /// The default route may go through a network that other nodes cannot answer.
  func setRoute(
    to overlay: Overlay, _ attachments: [Attachment], _ rules: FilterRules, _ inside: borrowing NetworkLinks
  )
    throws(SystemError)
  {
    // Only the address of a link that is not internal can reach other networks.
    let outward = attachments.filter { rules.network(of: $0)?.definition.isInternal != true }
    guard attachments.count > 1,
      let link = (outward + attachments).first(where: { $0.addresses.contains(where: overlay.range.contains) })
    else { return }
    try inside.route(
      to: overlay.pool.address, length: overlay.pool.length,
      gateway: gateway(for: overlay.pool, in: rules.network(of: link)),
      through: inside.index(of: "eth\(link.interface)"))
  }
}

extension NetworkLinks {
  func index(of name: String) throws(SystemError) -> UInt32 {
    guard let link = try all().first(where: { $0.name == name }) else {
      throw SystemError("find link", name, errno: ENODEV)
    }
    return link.index
  }

  /// Adds a route unless it exists.
  func route(
    to destination: [UInt8]?, length: Int? = nil, gateway: [UInt8]?, through link: UInt32, localSource: [UInt8]? = nil
  )
    throws(SystemError)
  {
    do throws(SystemError) {
      try add(routeTo: destination, length: length, gateway: gateway, through: link, localSource: localSource)
    } catch {
      if error.errno != EEXIST { throw error }
    }
  }
}
