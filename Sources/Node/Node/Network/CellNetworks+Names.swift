import Dialer
import Linux
import Net

/// A service of a cell that answers at present.
public struct AnnouncedService: Sendable, Equatable {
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

/// Name resolution for cells.
extension CellNetworks {
  /// A member of a network on any node.
  struct Named {
    var rules: FilterRules.Member
    /// Whether the member is a replica that is ready for clients.
    var serves: Bool
    var services: [AnnouncedService]
    /// Whether the member's node may be down.
    var isAway = false
  }

  /// How a DNS query is answered: with records of this node, with an error, or by another name server.
  private enum Resolution {
    case records([NameRecord])
    case missing(String)
    case outside
    /// An outside name, for which the cell has servers of its own.
    case chosen([NameServer], from: CellResolver)
    case refused
  }

  /// Decides how to answer the query of the cell `id` for a name.
  private func resolution(of name: String, for id: String, _ state: State) -> Resolution {
    guard let member = state.members[id] else { return .refused }
    let network = member.rules.network
    switch network.hosts[name] {
    case .address(let address): return .records([.address(address)])
    case .gateway:
      let gateways = network.keys.compactMap { state.declared[$0]?.gateways }.first ?? []
      return .records(gateways.map { .address($0) })
    case nil: break
    }
    let addresses = addresses(of: name, for: network, state)
    if !addresses.isEmpty { return .records(addresses.map { .address($0) }) }
    if name.hasSuffix(".service"), !network.keys.isEmpty {
      let found = network.keys.map { records(ofService: name, in: $0, state) }.first { !$0.isEmpty }
      return found.map(Resolution.records) ?? .missing("no cell of this network has a healthy \(name)")
    }
    if let address = IPNetwork(reverseName: name),
      let key = network.keys.first(where: { state.declared[$0]?.ranges.contains { $0.contains(address) } == true })
    {
      guard let holder = state.holders[address].flatMap({ state.members[$0] }) else {
        return .missing("no member has the address \(address)")
      }
      return .records([.name("\(holder.rules.network.hostName).\(key.name)")])
    }
    if let address = IPNetwork(reverseName: name),
      let holder = state.remote.holders[address].flatMap({ state.remote.members[$0]?.rules }),
      let key = network.keys.first(where: { state.declared[$0] != nil && holder.addresses(in: $0).contains(address) })
    {
      return .records([.name("\(holder.network.hostName).\(key.name)")])
    }
    let hasEgress = rules(state).hasEgress(member.rules)
    // These answers open addresses, so they must come from a server that the cell cannot impersonate.
    if hasEgress, case .only(let destinations) = network.egress, destinations.contains(where: { $0.matches(name) }) {
      return .outside
    }
    if !network.nameServers.isEmpty, let resolver = member.resolver {
      return .chosen(network.nameServers.map(NameServer.init(address:)), from: resolver)
    }
    return hasEgress && network.egress == .all ? .outside : .refused
  }

  /// Returns the addresses of the members that a cell finds under a name.
  ///
  /// The members of the cell's own project come first, in all its networks. A name that the project has declared never
  /// leads to others, even while its service is down: the cell would send them its passwords.
  private func addresses(of name: String, for network: CellNetwork, _ state: State) -> [IPNetwork] {
    func search(in project: String?) -> [IPNetwork] {
      for find in [cells(named:in:project:_:), replicas(named:in:project:_:)] {
        for key in network.keys {
          let addresses = find(name, key, project, state).flatMap { $0.rules.addresses(in: key) }
          if !addresses.isEmpty { return addresses }
        }
      }
      return []
    }
    guard let project = network.labels[ProjectName.projectLabel] else { return search(in: nil) }
    let own = search(in: project)
    let isDeclared = network.keys.contains { key in
      spellings(of: name, in: key).contains { spelling in
        state.projectNames.contains(ProjectName(spelling, of: project, in: key))
      }
    }
    return own.isEmpty && !isDeclared ? search(in: nil) : own
  }

  /// Returns the name and, if it ends in the network's name, also the name without that suffix. Compose's
  /// `shop_default` is the network `shop-default`.
  private func spellings(of name: String, in key: NetworkKey) -> [String] {
    let suffix = "." + key.name.lowercased()
    let hasSuffix = name.hasSuffix(suffix) || name.replacing("_", with: "-").hasSuffix(suffix)
    return [name] + (hasSuffix ? [String(name.dropLast(suffix.count))] : [])
  }

  /// Returns the local and remote members of a network whose IDs `select` picks. The order is random, to spread the
  /// clients.
  private func members(of key: NetworkKey, _ state: State, _ select: (Group) -> [String]) -> [Named] {
    let local = Set(state.groups[key].map(select) ?? []).compactMap { id in
      state.members[id].map {
        Named(rules: $0.rules, serves: state.replicas[id] != nil, services: state.services[id] ?? [])
      }
    }
    let remote = Set(state.remote.groups[key].map(select) ?? []).compactMap { state.remote.members[$0] }
    return (local + remote.filter { !$0.rules.addresses(in: key).isEmpty }).shuffled()
  }

  /// Returns the replicas that have this name individually, ready or not. Compose's `my_shop-web.api-1` is the slot
  /// `my-shop-web-api-1`.
  private func replicas(named name: String, in key: NetworkKey, project: String?, _ state: State) -> [Named] {
    let names = spellings(of: name, in: key).flatMap { [$0, String($0.map { "_.".contains($0) ? "-" : $0 })] }
    // During a rollout two replicas can have one slot.
    return members(of: key, state) { group in names.flatMap { group.replicaNames[$0] ?? [] } }.belonging(to: project)
      .preferring { !$0.isAway }.preferring(\.serves)
  }

  /// Returns the members of a network that a name resolves to.
  private func cells(named name: String, in key: NetworkKey, project: String?, _ state: State) -> [Named] {
    let names = spellings(of: name, in: key)
    let cells = members(of: key, state) { group in names.flatMap { group.names[$0] ?? [] } }.belonging(to: project)
    let own = cells.filter { names.contains($0.rules.network.hostName) }
    let ready = own.isEmpty ? cells.filter { $0.serves || $0.rules.replicaOf == nil } : own
    // Many programs give up on a name that does not exist, and try again when a connection is refused.
    return (ready.isEmpty && state.declared[key] != nil ? cells : ready).preferring { !$0.isAway }
  }

  /// Records whether a replica is ready for clients.
  ///
  /// - Parameter name: The workload that it is a replica of, or `nil` while it does not serve.
  func announce(replica cell: String, of name: String?) {
    state.withLock { state in
      state.replicas[cell] = name.map(CellNetwork.hostName)
      if state.members[cell] != nil { state.follower?() }
    }
  }

  /// Replaces the services that DNS lists for a cell.
  func announce(_ services: [AnnouncedService], of cell: String) {
    state.withLock { state in
      state.services[cell] = services.isEmpty ? nil : services
      if state.members[cell] != nil { state.follower?() }
    }
  }

  /// Returns the address and SRV records for `NAME.service` or `_NAME._tcp.service` (RFC 2782).
  private func records(ofService name: String, in key: NetworkKey, _ state: State) -> [NameRecord] {
    func isAsked(_ service: AnnouncedService) -> Bool {
      name == "\(service.name).service" || name == "_\(service.name)._\(service.transport.rawValue).service"
    }
    let cells = members(of: key, state) { Array($0.members) }.filter { $0.services.contains(where: isAsked) }
    return cells.preferring { !$0.isAway }.flatMap { cell -> [NameRecord] in
      let port = cell.services.first(where: isAsked)?.port ?? 0
      return cell.rules.addresses(in: key).map { .address($0) } + [
        .service(port: port, host: cell.rules.network.hostName)
      ]
    }
  }

  /// Answers a DNS query of a cell. If the cell's egress list has the name, it also allows connections to the addresses
  /// in the answer. It runs on the event loop for DNS.
  func answer(
    _ message: [UInt8], from id: String, overTCP: Bool, on loop: EventLoop
  ) async -> [UInt8] {
    guard let question = NameQuestion(message) else {
      return NameMessage.reply(to: message, nil, .malformed)
    }
    switch state.withLock({ resolution(of: question.name, for: id, $0) }) {
    case .records(let records):
      return NameMessage.reply(
        to: message, question, .success, records: records.filter { $0.type == question.type }, overTCP: overTCP)
    case .missing(let reason): return NameMessage.reply(to: message, question, .noSuchName, reason: reason)
    case .refused:
      return NameMessage.reply(
        to: message, question, .noSuchName, reason: "\(question.name) is not in the cell's spec.network.egress")
    case .chosen(let servers, let cell):
      return await ask(servers, message, overTCP: overTCP, from: cell, on: loop)
        ?? NameMessage.reply(
          to: message, question, .serverFailure,
          reason: "no server of spec.network.dns answered; spec.network.egress must allow them")
    case .outside: break
    }
    let servers = options.nameServers.isEmpty ? NameServer.ofNode() : options.nameServers
    guard let reply = await ask(servers, message, overTCP: overTCP, from: nil, on: loop) else {
      return NameMessage.reply(to: message, question, .serverFailure, reason: "no name server of the node answered")
    }
    let addresses = NameMessage.addresses(reply, question)
    if let own = addresses.first(where: { isGuarded($0.address) && !hasOwnPort(at: $0.address, for: id) }) {
      return NameMessage.reply(
        to: message, question, .noSuchName,
        reason: "\(question.name) resolves to \(own.address), an address of the node")
    }
    learn(addresses, of: question.name, for: id)
    return reply
  }

  /// Forwards a query to the servers in turn. Returns the first usable reply, or `nil` if there is none.
  private func ask(
    _ servers: [NameServer], _ message: [UInt8], overTCP: Bool, from cell: CellResolver?, on loop: EventLoop
  ) async -> [UInt8]? {
    // Each server is asked twice, while the client still waits.
    for server in (servers + servers).prefix(4) {
      guard let reply = await server.ask(message, overTCP: overTCP, from: cell, on: loop) else { continue }
      let code = reply[3] & 0x0f
      // Another server may have an answer.
      if code == NameMessage.Code.serverFailure.rawValue || code == 5, server != servers.last { continue }
      return reply
    }
    return nil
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

extension [CellNetworks.Named] {
  /// Returns the members of a Compose project, or all members if it is `nil`.
  fileprivate func belonging(to project: String?) -> Self {
    project == nil ? self : filter { $0.rules.network.labels[ProjectName.projectLabel] == project }
  }

  /// Returns the preferred members, or all members if none is preferred.
  fileprivate func preferring(_ isPreferred: (Element) -> Bool) -> Self {
    contains(where: isPreferred) ? filter(isPreferred) : self
  }
}
