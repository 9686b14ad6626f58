import Dialer
import Linux
import Net

/// A service of a cell that answers at present.
public struct AnnouncedService: Codable, Sendable, Equatable {
  /// The name of the service, in lower case.
  public var name: String
  public var port: UInt16
  public var transport: HostPort.Transport

  public init(name: String, port: UInt16, transport: HostPort.Transport) {
    self.name = name
    self.port = port
    self.transport = transport
  }
}

/// The daemon's part in name resolution. `aether-names` answers the queries.
extension CellNetworks {
  /// Records whether a replica is ready for clients.
  func announce(replica cell: String, isServing: Bool) {
    state.withLock { state in
      guard state.servingReplicas.contains(cell) != isServing else { return }
      state.servingReplicas.formSymmetricDifference([cell])
      noteNameChange(of: cell, &state)
    }
  }

  /// Replaces the services that DNS lists for a cell.
  func announce(_ services: [AnnouncedService], of cell: String) {
    state.withLock { state in
      state.services[cell] = services.isEmpty ? nil : services
      noteNameChange(of: cell, &state)
    }
  }

  private func noteNameChange(of cell: String, _ state: inout State) {
    guard state.members[cell] != nil else { return }
    state.follower?()
    publishNames(of: cell, &state)
  }

  /// Decides whether a cell may get the addresses of an outside name. If the cell's egress list has the name, it also
  /// allows connections to them.
  func admit(_ answer: [ResolvedAddress], of name: String, for id: String) -> AddressVerdict {
    // The child is not trusted, and could name a whole network.
    let addresses = answer.map { (address: IPNetwork($0.address.address), seconds: $0.ttlSeconds) }
    if let own = addresses.first(where: { isGuarded($0.address) && !hasOwnPort(at: $0.address, for: id) }) {
      return .refused(address: own.address)
    }
    learn(addresses, of: name, for: id)
    return .admitted
  }

  /// Returns whether an address is guarded or internal, and not exempted by the node's options.
  private func isGuarded(_ address: IPNetwork) -> Bool {
    let isAllowed = options.allowed.contains { allowed in
      if case .network(let network) = allowed.target { network.contains(address) } else { false }
    }
    if isAllowed { return false }
    return IPNetwork.guarded.contains { $0.contains(address) } || isInternalAddress(address)
  }

  /// Whether an address is one of the node's own, or one that its cells can have.
  func isInternalAddress(_ address: IPNetwork) -> Bool {
    let ranges = state.withLock { $0.declared.values.flatMap(\.ranges) + pools($0) }
    return ranges.contains { $0.contains(address) } || address.isAssignedToHost
  }

  /// Allows connections to the addresses of a name before the cell receives the answer.
  private func learn(_ addresses: [(address: IPNetwork, seconds: Int)], of name: String, for id: String) {
    if addresses.isEmpty { return }
    let now = CellNetworks.seconds
    state.withLock { state in
      guard let member = state.members[id], case .only(let destinations) = member.rules.network.egress else { return }
      let patterns = Set(
        destinations.filter { $0.matches(name) }.compactMap { destination -> String? in
          if case .name(let pattern) = destination.target { pattern } else { nil }
        })
      var commands = ""
      for pattern in patterns.sorted() {
        var known = member.known[pattern] ?? [:]
        if known.count > CellNetworks.addressesMax { known = known.filter { $0.value > now } }
        for (address, seconds) in addresses {
          let seconds = min(max(seconds, 0), 86_400)
          if let end = known[address], end >= now + seconds { continue }
          guard known[address] != nil || known.count < CellNetworks.addressesMax else { continue }
          known[address] = now + seconds + CellNetworks.graceSeconds
          commands += rules(state).learning(
            address, seconds: seconds + CellNetworks.graceSeconds, pattern: pattern, key: member.rules.key)
        }
        state.members[id]?.known[pattern] = known
      }
      if !commands.isEmpty { try? update(&state, commands) }
    }
  }
}
