import Linux
import Net

/// A service of a cell that answers at present.
public struct AnnouncedService: Sendable, Equatable {
  /// In lower case.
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
  private enum Meaning {
    case records([NameRecord])
    case noService
    case outside
    case refused
  }

  private func meaning(of name: String, for id: String) -> Meaning {
    state.withLock { state in
      guard let member = state.members[id] else { return .refused }
      let network = member.rules.network
      if let group = member.group, let own = network.name?.lowercased() {
        let peers = (state.groups[group]?.members ?? []).sorted().compactMap { state.members[$0]?.rules }
        let found = peers.filter { $0.network.hostName == name || "\($0.network.hostName).\(own)" == name }
        if !found.isEmpty { return .records(found.flatMap(\.addresses).map { .address($0) }) }
        let replicas = (state.groups[group]?.members ?? []).filter { cell in
          state.replicas[cell].map { $0 == name || "\($0).\(own)" == name } ?? false
        }
        let addresses = replicas.shuffled().flatMap { state.members[$0]?.rules.addresses ?? [] }
        if !addresses.isEmpty { return .records(addresses.map { .address($0) }) }
        if name.hasSuffix(".service") {
          let records = records(ofService: name, among: state.groups[group]?.members ?? [], state)
          return records.isEmpty ? .noService : .records(records)
        }
      }
      switch network.egress {
      case .none: return .refused
      case .all: return .outside
      case .only(let destinations): return destinations.contains { $0.matches(name) } ? .outside : .refused
      }
    }
  }

  /// - Parameter name: what it is a replica of; nil while it does not serve.
  func announce(replica cell: String, of name: String?) {
    state.withLock { $0.replicas[cell] = name.map(CellNetwork.hostName) }
  }

  /// For `NAME.service` and `_NAME._tcp.service` (RFC 2782), in a random order, which spreads the clients.
  private func records(ofService name: String, among cells: Set<String>, _ state: State) -> [NameRecord] {
    cells.shuffled().flatMap { cell -> [NameRecord] in
      let service = state.services[cell]?.first {
        name == "\($0.name).service" || name == "_\($0.name)._\($0.transport.rawValue).service"
      }
      guard let service, let rules = state.members[cell]?.rules else { return [] }
      return rules.addresses.map { .address($0) } + [.service(port: service.port, host: rules.network.hostName)]
    }
  }

  /// Answers a DNS query of a cell. On the loop for names.
  func answer(
    _ message: [UInt8], from id: String, overTCP: Bool, on loop: EventLoop
  ) async -> [UInt8] {
    guard let question = NameQuestion(message) else {
      return NameMessage.reply(to: message, nil, .malformed)
    }
    switch meaning(of: question.name, for: id) {
    case .records(let records):
      return NameMessage.reply(
        to: message, question, .success, records: records.filter { $0.type == question.type }, overTCP: overTCP)
    case .noService:
      return NameMessage.reply(
        to: message, question, .noSuchName, reason: "no cell of this network has a healthy \(question.name)")
    case .refused:
      return NameMessage.reply(
        to: message, question, .noSuchName, reason: "\(question.name) is not in the cell's spec.network.egress")
    case .outside: break
    }
    let servers = options.nameServers.isEmpty ? NameServer.ofNode() : options.nameServers
    // Each server is asked twice, while the client still waits.
    for server in (servers + servers).prefix(4) {
      guard let reply = await server.ask(message, overTCP: overTCP, on: loop) else { continue }
      let code = reply[3] & 0x0f
      // Another server may have an answer.
      if code == NameMessage.Code.serverFailure.rawValue || code == 5, server != servers.last { continue }
      let addresses = NameMessage.addresses(reply, question)
      if let own = addresses.first(where: { isGuarded($0.address) }) {
        return NameMessage.reply(
          to: message, question, .noSuchName,
          reason: "\(question.name) resolves to \(own.address), an address of the node")
      }
      learn(addresses, of: question.name, for: id)
      return reply
    }
    return NameMessage.reply(to: message, question, .serverFailure, reason: "no name server of the node answered")
  }

  private func isGuarded(_ address: IPNetwork) -> Bool {
    let isAllowed = options.allowed.contains { allowed in
      if case .network(let network) = allowed.target { network.contains(address) } else { false }
    }
    if isAllowed { return false }
    return (IPNetwork.guarded + [options.pool, options.pool6]).contains { $0.contains(address) }
      || Surroundings.isOwn(address)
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
          commands += rules.learning(
            address, seconds: seconds + CellNetworks.graceSeconds, pattern: pattern, key: member.rules.key)
        }
        state.members[id]?.known[pattern] = known
      }
      if !commands.isEmpty, (try? PacketFilter.apply(commands)) == nil { try? rebuild(&state) }
    }
  }
}
