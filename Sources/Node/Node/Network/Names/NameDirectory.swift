import Dialer

/// The names of all members that the cells of this node can see. It decides how a query is answered, without I/O.
struct NameDirectory {
  /// How a query is answered: with records of this node, with an error, or by another name server.
  enum Resolution {
    case records([NameRecord])
    case missing(String)
    /// The node's servers are asked. The answer for a listed name opens the firewall.
    case outside(isListed: Bool)
    /// The cell's own choice of servers is asked, from the cell's network.
    case chosen([IPNetwork])
    case refused
  }

  private enum MemberID: Hashable {
    case cell(String)
    case remote(node: String, index: Int)
  }

  /// The members of one network.
  private struct Group {
    var members: Set<MemberID> = []
    var names: [String: Set<MemberID>] = [:]
    var replicaNames: [String: Set<MemberID>] = [:]
    var holders: [IPNetwork: MemberID] = [:]
  }

  /// A member that a search has found.
  private struct Match {
    var member: NamedMember
    var isReachable: Bool
  }

  /// The nodes that may be down. Their members are left out of an answer, unless no others are left.
  var unreachableNodes: Set<String> = []
  var projectNames = ProjectNames()
  private var members: [MemberID: NamedMember] = [:]
  private var groups: [NetworkKey: Group] = [:]
  private var clients: [String: NameClient] = [:]
  private var memberCountsByNode: [String: Int] = [:]

  /// The replicas on this node that are ready for clients.
  var servingCells: [String] { clients.keys.filter { members[.cell($0)]?.serves == true } }

  // MARK: Changes

  /// Adds or replaces a cell of this node.
  mutating func set(_ member: NamedMember, _ client: NameClient, forCell id: String) {
    remove(.cell(id))
    add(member, as: .cell(id))
    clients[id] = client
  }

  mutating func removeCell(_ id: String) {
    remove(.cell(id))
    clients[id] = nil
  }

  /// Replaces the members on another node.
  mutating func set(_ all: [NamedMember], onNode node: String) {
    for index in 0..<(memberCountsByNode[node] ?? 0) { remove(.remote(node: node, index: index)) }
    for (index, member) in all.enumerated() { add(member, as: .remote(node: node, index: index)) }
    memberCountsByNode[node] = all.isEmpty ? nil : all.count
  }

  private mutating func add(_ member: NamedMember, as id: MemberID) {
    members[id] = member
    for link in member.links {
      var group = groups.removeValue(forKey: link.network) ?? Group()
      group.members.insert(id)
      for name in link.names { group.names[name, default: []].insert(id) }
      for name in member.replicaNames { group.replicaNames[name, default: []].insert(id) }
      for address in link.addresses { group.holders[address] = id }
      groups[link.network] = group
    }
  }

  private mutating func remove(_ id: MemberID) {
    guard let member = members.removeValue(forKey: id) else { return }
    func remove(_ names: [String], from index: inout [String: Set<MemberID>]) {
      for name in names {
        index[name]?.remove(id)
        if index[name]?.isEmpty == true { index[name] = nil }
      }
    }
    for link in member.links {
      guard var group = groups.removeValue(forKey: link.network) else { continue }
      group.members.remove(id)
      remove(link.names, from: &group.names)
      remove(member.replicaNames, from: &group.replicaNames)
      for address in link.addresses where group.holders[address] == id { group.holders[address] = nil }
      if !group.members.isEmpty { groups[link.network] = group }
    }
  }

  // MARK: Queries

  /// Decides how to answer the query of a cell for a name, which is in lower case.
  func resolution(of name: String, forCell id: String) -> Resolution {
    guard let client = clients[id] else { return .refused }
    let found = client.hosts[name] ?? addresses(of: name, for: client)
    if !found.isEmpty { return .records(found.map { NameRecord.address($0) }) }
    if name.hasSuffix(".service"), !client.networks.isEmpty {
      let service = client.networks.map { records(ofService: name, in: $0.key) }.first { !$0.isEmpty }
      return service.map(Resolution.records) ?? .missing("no cell of this network has a healthy \(name)")
    }
    if let address = IPNetwork(reverseName: name), let reverse = reverseResolution(of: address, for: client) {
      return reverse
    }
    // These answers open addresses, so they must come from a server that the cell cannot impersonate.
    if client.lists(name) { return .outside(isListed: true) }
    if !client.nameServers.isEmpty { return .chosen(client.nameServers) }
    return client.reachesAll ? .outside(isListed: false) : .refused
  }

  /// Returns `nil` if the address belongs to none of the cell's declared networks.
  private func reverseResolution(of address: IPNetwork, for client: NameClient) -> Resolution? {
    for network in client.networks where network.isDeclared {
      if let id = groups[network.key]?.holders[address], let holder = members[id] {
        return .records([.name("\(holder.hostName).\(network.key.name)")])
      }
      if network.ranges.contains(where: { $0.contains(address) }) {
        return .missing("no member has the address \(address)")
      }
    }
    return nil
  }

  /// Returns the addresses of the members that a cell finds under a name.
  ///
  /// The members of the cell's own project come first, in all its networks. A name that the project has declared never
  /// leads to others, even while its service is down: the cell would send them its passwords.
  private func addresses(of name: String, for client: NameClient) -> [IPNetwork] {
    guard let project = client.project else { return search(name, in: client.networks, project: nil) }
    let own = search(name, in: client.networks, project: project)
    let isReserved = client.networks.contains { network in
      spellings(of: name, in: network.key).contains { spelling in
        projectNames.contains(ProjectName(spelling, of: project, in: network.key))
      }
    }
    return own.isEmpty && !isReserved ? search(name, in: client.networks, project: nil) : own
  }

  /// Returns the addresses in the first network that has the name. The names of single replicas come last.
  private func search(_ name: String, in networks: [NameClient.Network], project: String?) -> [IPNetwork] {
    for network in networks {
      let found = cells(named: name, in: network, project: project)
      if !found.isEmpty { return found.flatMap { $0.member.addresses(in: network.key) } }
    }
    for network in networks {
      let found = replicas(named: name, in: network.key, project: project)
      if !found.isEmpty { return found.flatMap { $0.member.addresses(in: network.key) } }
    }
    return []
  }

  /// Returns the name and, if it ends in the network's name, also the name without that suffix. Compose's
  /// `shop_default` is the network `shop-default`.
  private func spellings(of name: String, in key: NetworkKey) -> [String] {
    let suffix = "." + key.name.lowercased()
    let hasSuffix = name.hasSuffix(suffix) || name.replacing("_", with: "-").hasSuffix(suffix)
    return [name] + (hasSuffix ? [String(name.dropLast(suffix.count))] : [])
  }

  /// Returns the members with these IDs, in random order to spread the clients.
  ///
  /// - Parameter project: The Compose project to which they must belong, or `nil` for all members.
  private func matches(_ ids: [MemberID], project: String?) -> [Match] {
    let all = Set(ids).compactMap { id -> Match? in
      guard let member = members[id], project == nil || member.project == project else { return nil }
      guard case .remote(let node, _) = id else { return Match(member: member, isReachable: true) }
      return Match(member: member, isReachable: !unreachableNodes.contains(node))
    }
    return all.shuffled()
  }

  /// Returns the members of a network that a name resolves to.
  private func cells(named name: String, in network: NameClient.Network, project: String?) -> [Match] {
    let names = spellings(of: name, in: network.key)
    let ids = names.flatMap { groups[network.key]?.names[$0] ?? [] }
    let all = matches(ids, project: project)
    let own = all.filter { names.contains($0.member.hostName) }
    let ready = own.isEmpty ? all.filter { $0.member.serves || !$0.member.isReplica } : own
    // Many programs give up on a name that does not exist, and try again when a connection is refused.
    let chosen = ready.isEmpty && network.isDeclared ? all : ready
    return chosen.preferring { $0.isReachable }
  }

  /// Returns the replicas that have this name individually, ready or not. Compose's `my_shop-web.api-1` is the slot
  /// `my-shop-web-api-1`.
  private func replicas(named name: String, in key: NetworkKey, project: String?) -> [Match] {
    let names = spellings(of: name, in: key).flatMap { spelling -> [String] in
      [spelling, spelling.replacing("_", with: "-").replacing(".", with: "-")]
    }
    let ids = names.flatMap { groups[key]?.replicaNames[$0] ?? [] }
    // During a rollout two replicas can have one slot.
    return matches(ids, project: project).preferring { $0.isReachable }.preferring { $0.member.serves }
  }

  /// Returns the address and SRV records for `NAME.service` or `_NAME._tcp.service` (RFC 2782).
  private func records(ofService name: String, in key: NetworkKey) -> [NameRecord] {
    func isAsked(_ service: AnnouncedService) -> Bool {
      name == "\(service.name).service" || name == "_\(service.name)._\(service.transport.rawValue).service"
    }
    let all = matches(Array(groups[key]?.members ?? []), project: nil)
    let providers = all.filter { $0.member.services.contains(where: isAsked) }.preferring { $0.isReachable }
    return providers.flatMap { provider -> [NameRecord] in
      let port = provider.member.services.first(where: isAsked)?.port ?? 0
      let addresses = provider.member.addresses(in: key).map { NameRecord.address($0) }
      return addresses + [NameRecord.service(port: port, host: provider.member.hostName)]
    }
  }
}

extension Array {
  /// Returns the preferred elements, or all elements if none is preferred.
  fileprivate func preferring(_ isPreferred: (Element) -> Bool) -> [Element] {
    contains(where: isPreferred) ? filter(isPreferred) : self
  }
}
