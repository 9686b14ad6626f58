import Dialer
import JSON
import Net

/// This node's part in the networks that span a cluster (docs/internals/overlay.md).
public struct Overlay: Sendable, Equatable {
  public static let poolLengths = 11...14
  /// The number of address bits that select a node's range, so that a pool has ranges for 64 nodes.
  public static let nodeBits = 6
  /// The port at a node's address where its route proxy accepts connections from the proxies of other nodes. It is
  /// below 1024, so that no user can take it.
  public static let relayPort: UInt16 = 745
  /// The accepted sizes of the largest packet in the tunnel.
  public static let tunnelMTUs: ClosedRange<UInt32> = 576...9000
  /// The lowest number of a routed link in the overlay. A link's offset from it is its address's offset in the pool.
  static let firstLinkNumber: UInt32 = 0xE0_0000

  /// The addresses of the whole cluster.
  public let pool: IPNetwork
  /// This node's part of the pool.
  public let range: IPNetwork
  /// The members on the other nodes, by node name.
  public var members: [String: [NetworkMember]] = [:]
  /// The connections between different networks on this node and each other node, by node name.
  public var crossNetworkRules: [String: CrossNetworkRules] = [:]
  /// The nodes that the leader cannot reach.
  public var unreachableNodes: Set<String> = []

  public init?(pool: IPNetwork?, range: IPNetwork?) {
    guard let pool, let range, !pool.isIPv6, Self.poolLengths.contains(pool.length), pool.contains(range),
      range.length == pool.length + Self.nodeBits
    else { return nil }
    self.pool = pool
    self.range = range
  }

  /// Returns the range of the node with the given index.
  public static func range(_ index: Int, of pool: IPNetwork) -> IPNetwork {
    pool.part(UInt32(index), length: pool.length + nodeBits)
  }

  /// The inverse of ``range(_:of:)``.
  public static func index(of range: IPNetwork) -> UInt8 {
    UInt8(range.number >> (32 - range.length) & (1 << nodeBits - 1))
  }

  /// The first eighth of the node's range, which is used for routed links. Its first address is the node's own.
  var routedRange: IPNetwork { range.part(0, length: range.length + 3) }

  /// The link numbers that are available to cells in ``routedRange``.
  var routedNumbers: Range<UInt32> {
    let first = Self.firstLinkNumber + range.number - pool.number
    return first + 2..<first + 1 << (32 - routedRange.length)
  }

  /// Returns the number of the routed link with an address, or `nil` if the address is outside ``routedRange``.
  func number(of address: IPNetwork) -> UInt32? {
    routedRange.contains(address) ? Self.firstLinkNumber + address.number - pool.number : nil
  }

  /// The ranges for bridges, in order of preference. The first ones have room for as many members as on a single host,
  /// and the others for 253.
  var bridgeRanges: [IPNetwork] {
    let large = range.part(1, length: range.length + 1)
    return [(large, DeclaredNetwork.chosenLength), (range, 24)].flatMap { parent, length in
      (0..<UInt32(1) << (length - parent.length)).map { parent.part($0, length: length) }
    }.filter { !$0.overlaps(routedRange) }
  }

  /// The form stored on the node.
  var json: JSON {
    [
      "pool": .string("\(pool)"), "range": .string("\(range)"),
      "away": .array(unreachableNodes.sorted().map(JSON.string)),
      "members": .object(JSONObject(members.map { ($0.key, .array($0.value.map(\.json))) })),
      "crossNetwork": .object(JSONObject(crossNetworkRules.map { ($0.key, $0.value.json) })),
    ]
  }

  /// Decodes the stored form, or returns `nil` if it has no valid pool and range.
  ///
  /// What cannot be read of the other nodes is left out, and the leader sends it again. Refusing the whole record would
  /// take the range from the workloads on this node.
  init?(json: JSON) {
    guard let pool = json["pool"]?.stringValue, let range = json["range"]?.stringValue else { return nil }
    self.init(pool: IPNetwork(pool), range: IPNetwork(range))
    unreachableNodes = Set(json["away"]?.arrayValue?.compactMap(\.stringValue) ?? [])
    for node in json["members"]?.objectValue?.members ?? [] {
      members[node.name] = node.value.arrayValue?.compactMap(NetworkMember.init)
    }
    for node in json["crossNetwork"]?.objectValue?.members ?? [] {
      crossNetworkRules[node.name] = CrossNetworkRules(node.value)
    }
  }
}

/// A cell, machine or agent that is a member of networks, as other nodes know it.
public struct NetworkMember: Sendable, Equatable {
  private var network: CellNetwork
  private let replicaOf: String?
  /// The member's addresses, by network name. A network is missing while the member has no address from the pool in it.
  private var addresses: [String: IPNetwork] = [:]
  /// Whether the member is a replica that is ready to serve clients.
  let serves: Bool
  let services: [AnnouncedService]
  /// Whether the member may open connections beyond its networks.
  let hasEgress: Bool

  init(_ member: FilterRules.Member, in range: IPNetwork, serves: Bool, services: [AnnouncedService]) {
    network = CellNetwork(owner: member.network.owner, cell: member.network.cell)
    network.memberships = member.network.memberships.map { .init(name: $0.name, aliases: $0.aliases) }
    network.labels = member.network.labels
    replicaOf = member.replicaOf
    hasEgress = member.network.egress != .none
    self.serves = serves
    self.services = services
    for key in network.keys { addresses[key.name] = member.addresses(in: key).first(where: range.contains) }
  }

  public var networks: [NetworkKey] { network.keys }

  /// Returns the member without the networks and addresses that its node may not announce, or `nil` if no network is
  /// left.
  public func limited(to range: IPNetwork, isAllowed: (NetworkKey) -> Bool) -> NetworkMember? {
    var member = self
    member.network.memberships = zip(networks, network.memberships).filter { isAllowed($0.0) }.map(\.1)
    member.addresses = addresses.filter { name, address in
      range.contains(address) && address != range.address(1) && member.networks.contains { $0.name == name }
    }
    return member.networks.isEmpty ? nil : member
  }

  var rules: FilterRules.Member {
    let attachments = networks.map { key in
      Attachment(link: "", index: 0, addresses: addresses[key.name].map { [$0] } ?? [], network: key)
    }
    return FilterRules.Member(attachments: attachments, network: network, replicaOf: replicaOf)
  }

  public var json: JSON {
    let addressPairs = addresses.sorted { $0.key < $1.key }.map { ($0.key, JSON.string("\($0.value)")) }
    let member = JSON.object([
      "network": network.json, "addresses": .object(JSONObject(addressPairs)), "serves": .bool(serves),
    ])
    return member.with([
      "replicaOf": replicaOf.map(JSON.string), "services": services.isEmpty ? nil : .array(services.map(\.json)),
      "egress": hasEgress ? JSON.bool(true) : nil,
    ])
  }

  /// Returns `nil` if a required field is missing. An address or a service that cannot be read is left out.
  public init?(_ json: JSON) {
    guard let network = CellNetwork(json: json["network"]), let addresses = json["addresses"]?.objectValue,
      let serves = json["serves"]?.boolValue
    else { return nil }
    self.network = network
    self.serves = serves
    replicaOf = json["replicaOf"]?.stringValue
    hasEgress = json["egress"]?.boolValue == true
    services = json["services"]?.arrayValue?.compactMap(AnnouncedService.init(json:)) ?? []
    for member in addresses.members {
      self.addresses[member.name] = member.value.stringValue.flatMap { IPNetwork(address: $0) }
    }
  }
}

extension AnnouncedService {
  fileprivate var json: JSON {
    ["name": .string(name), "port": .integer(Int64(port)), "protocol": .string(transport.rawValue)]
  }

  /// Returns `nil` if a field is missing, or if this version does not know the protocol.
  fileprivate init?(json: JSON) {
    guard let name = json["name"]?.stringValue, let port = json["port"]?.integerValue.flatMap(UInt16.init(exactly:)),
      let transport = json["protocol"]?.stringValue.flatMap(HostPort.Transport.init(rawValue:))
    else { return nil }
    self.init(name: name, port: port, transport: transport)
  }
}

/// The members on other nodes, indexed like those of this one.
struct RemoteMembers {
  /// The members, by generated IDs that no cell can have.
  private(set) var members: [String: FilterRules.Member] = [:]
  private(set) var groups: [NetworkKey: CellNetworks.Group] = [:]
  /// The networks whose members on this node have connections with other nodes.
  private(set) var linkedNetworks: Set<NetworkKey> = []

  init(_ overlay: Overlay?) {
    for (node, all) in overlay?.members ?? [:] {
      for member in all {
        let id = "\(node) \(members.count)"
        let rules = member.rules
        members[id] = rules
        for key in rules.network.keys { groups[key, default: .init(number: 0)].members.insert(id) }
      }
    }
    linkedNetworks = Set(groups.keys)
    for rules in (overlay?.crossNetworkRules ?? [:]).values { linkedNetworks.formUnion(rules.networks) }
  }
}

extension IPNetwork {
  /// The IPv4 address as an integer.
  fileprivate var number: UInt32 { address.reduce(0) { $0 << 8 | UInt32($1) } }
}
