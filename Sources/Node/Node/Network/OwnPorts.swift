import Dialer

/// Members of a declared network reach the ports that their owner publishes to other hosts, at the node's addresses.
///
/// Their egress still applies. Networks that restrict their members are left out: it would bypass their policy.
extension FilterRules {
  /// Replaces the rules for all such ports.
  ///
  /// - Parameter ports: by cell.
  func opening(_ ports: [String: CellNetworks.OwnPorts]) -> String {
    let bridges = Dictionary(grouping: networks.values.filter(\.reachesOwnPorts), by: \.definition.key.owner.utf8Bytes)
      .mapValues { $0.map { "\"\(bridge($0.number))\"" }.sorted().joined(separator: ", ") }
    // Replicas have the same ports.
    var rules: Set<String> = []
    for own in ports.values {
      guard let links = bridges[own.owner.utf8Bytes] else { continue }
      for port in own.ports {
        guard let host = IPNetwork(address: port.hostAddress) else { continue }
        // Another program may have the same port at other addresses. `::` takes it for both families.
        let place = !host.isAny ? "\(family(host)) daddr \(host) " : host.isIPv6 ? "" : "meta nfproto ipv4 "
        rules.insert("iifname { \(links) } \(place)\(port.transport.rawValue) dport \(port.hostPort) goto invited")
      }
    }
    return "flush chain \(head) published\n" + rules.sorted().map { "add rule \(head) published \($0)\n" }.joined()
  }
}

extension CellNetworks {
  struct OwnPorts: Equatable {
    var owner: String
    var ports: Set<PublishedPort>
  }

  /// Replaces the ports at which a cell listens for other hosts.
  func announce(_ ports: Set<PublishedPort>, of id: String, owner: String) {
    state.withLock { state in
      guard ports != state.published[id]?.ports ?? [] else { return }
      let rules = rules(state)
      let before = rules.opening(state.published)
      state.published[id] = ports.isEmpty ? nil : OwnPorts(owner: owner, ports: ports)
      let after = rules.opening(state.published)
      // If this fails, the next change rebuilds the table.
      if state.found == nil, after != before { try? update(&state, after) }
    }
  }

  /// Whether this is an address of the node at which a cell reaches some port of its owner.
  func hasOwnPort(at address: IPNetwork, for id: String) -> Bool {
    guard !address.isGuarded, address.isOwn else { return false }
    return state.withLock { state in
      guard let network = state.members[id]?.rules.network,
        network.keys.contains(where: { state.declared[$0]?.reachesOwnPorts == true })
      else { return false }
      return state.published.values.contains { own in
        own.owner.utf8Bytes == network.owner.utf8Bytes && own.ports.contains { $0.listens(at: address) }
      }
    }
  }
}

extension DeclaredNetwork {
  fileprivate var reachesOwnPorts: Bool { !definition.isInternal && !definition.restrictsMembers }
}

extension PublishedPort {
  fileprivate func listens(at address: IPNetwork) -> Bool {
    guard let host = IPNetwork(address: hostAddress) else { return false }
    return host.isAny ? host.isIPv6 || !address.isIPv6 : host == address
  }
}

extension IPNetwork {
  var isAny: Bool { address.allSatisfy { $0 == 0 } }
}

extension String {
  /// Owners are the same only if their bytes are.
  fileprivate var utf8Bytes: [UInt8] { Array(utf8) }
}
