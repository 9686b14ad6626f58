import Dialer

/// A member of networks on any node, as DNS shows it to the other members.
struct NamedMember: Codable, Sendable, Equatable {
  /// The member's addresses and names in one network.
  struct Link: Codable, Sendable, Equatable {
    var network: NetworkKey
    var addresses: [IPNetwork]
    /// Its host name, that of its deployment or pod, and its aliases.
    var names: [String]
  }

  var hostName: String
  /// The names that resolve to this replica alone, unless another member has them.
  var replicaNames: [String]
  var isReplica: Bool
  /// Its Compose project.
  var project: String?
  /// The networks in which it has an address.
  var links: [Link]
  /// Whether it is a replica that is ready for clients.
  var serves: Bool
  var services: [AnnouncedService]

  init(_ member: FilterRules.Member, serves: Bool, services: [AnnouncedService]) {
    hostName = member.network.hostName
    replicaNames = member.replicaNames
    isReplica = member.replicaOf != nil
    project = member.network.labels[ProjectName.projectLabel]
    let all = zip(member.network.keys, member.network.memberships).map { key, membership in
      Link(network: key, addresses: member.addresses(in: key), names: member.names(membership))
    }
    links = all.filter { !$0.addresses.isEmpty }
    self.serves = serves
    self.services = services
  }

  func addresses(in network: NetworkKey) -> [IPNetwork] { links.first { $0.network == network }?.addresses ?? [] }
}

/// The settings of a cell on this node that decide how its own queries are answered.
struct NameClient: Codable, Sendable, Equatable {
  struct Network: Codable, Sendable, Equatable {
    var key: NetworkKey
    /// The network's ranges on this node. The list is empty unless the network is declared.
    var ranges: [IPNetwork]

    var isDeclared: Bool { !ranges.isEmpty }
  }

  /// Its networks, in the order in which they are searched.
  var networks: [Network]
  var project: String?
  /// The names that this cell alone resolves.
  var hosts: [String: [IPNetwork]]
  /// The name patterns of its egress list.
  var listedPatterns: [String]
  /// Whether its egress is `all`.
  var reachesAll: Bool
  /// The servers that it has chosen for outside names.
  var nameServers: [IPNetwork]

  /// - Parameter hasEgress: Whether the cell has egress and a network that is not internal.
  init(_ network: CellNetwork, hasEgress: Bool, declared: [NetworkKey: DeclaredNetwork]) {
    networks = network.keys.map { Network(key: $0, ranges: declared[$0]?.ranges ?? []) }
    project = network.labels[ProjectName.projectLabel]
    let gateways = network.keys.compactMap { declared[$0]?.gateways }.first ?? []
    hosts = network.hosts.mapValues { host -> [IPNetwork] in
      switch host {
      case .address(let address): return [address]
      case .gateway: return gateways
      }
    }
    listedPatterns = hasEgress ? network.egress.patterns : []
    reachesAll = hasEgress && network.egress == .all
    nameServers = network.nameServers
  }

  /// Returns whether the cell's egress list has a name.
  func lists(_ name: String) -> Bool {
    listedPatterns.contains { CellNetwork.Destination(target: .name($0)).matches(name) }
  }
}
