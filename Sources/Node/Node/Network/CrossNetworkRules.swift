import Dialer
import JSON
import Model

/// What a node must know about one other node so that rules between networks hold across their tunnel.
///
/// The sender's node lets a connection leave if the sender may be admitted and its egress allows the address. The
/// receiver's node applies the policy.
public struct CrossNetworkRules: Sendable, Equatable {
  /// Cells on this node that a network may admit, and the addresses of that network's members on the other node.
  struct Departure: Sendable, Equatable {
    /// See ``CellNetwork/senderName``.
    var senders: Set<ExactString>
    var receivers: [IPNetwork]
  }

  private(set) var departures: [Departure] = []
  /// The networks whose members on this node need addresses that the other node can reach.
  private(set) var networks: Set<NetworkKey> = []

  public init() {}

  /// - Parameter policies: The networks that admit cells of other networks.
  public init(own: [NetworkMember], theirs: [NetworkMember], policies: [NetworkDefinition]) {
    for policy in policies {
      let ownReceivers = own.filter { $0.networks.contains(policy.key) }
      if !ownReceivers.isEmpty, theirs.contains(where: policy.mayAdmit) { networks.insert(policy.key) }
      let theirReceivers = theirs.filter { $0.networks.contains(policy.key) }
      let senders = theirReceivers.isEmpty ? [] : own.filter(policy.mayAdmit)
      guard !senders.isEmpty else { continue }
      networks.formUnion(senders.flatMap(\.networks))
      let names = Set(senders.map(\.rules.network.senderName))
      let addresses = theirReceivers.flatMap { $0.rules.addresses(in: policy.key) }
      departures.append(Departure(senders: names, receivers: addresses))
    }
  }

  public var json: JSON {
    let keys = networks.sorted { ($0.owner, $0.name) < ($1.owner, $1.name) }
    let keyList = keys.map { key -> JSON in ["owner": .string(key.owner), "name": .string(key.name)] }
    let departureList = departures.map { departure -> JSON in
      let senders = departure.senders.sorted().map { JSON.string($0.text) }
      let receivers = departure.receivers.map { JSON.string($0.description) }
      return ["senders": .array(senders), "receivers": .array(receivers)]
    }
    return ["networks": .array(keyList), "departures": .array(departureList)]
  }

  /// What cannot be read is left out, and so stays blocked.
  public init(_ json: JSON) {
    for item in json["networks"]?.arrayValue ?? [] {
      guard let owner = item["owner"]?.stringValue, let name = item["name"]?.stringValue else { continue }
      networks.insert(NetworkKey(owner: owner, name: name))
    }
    for item in json["departures"]?.arrayValue ?? [] {
      let senders = item["senders"].words.map { ExactString($0) }
      let receivers = item["receivers"].words.compactMap { IPNetwork(address: $0) }
      departures.append(Departure(senders: Set(senders), receivers: receivers))
    }
  }
}

extension CellNetwork {
  /// The cell and its owner, which identify it on any node. The name of a cell has no spaces.
  var senderName: ExactString { ExactString("\(cell) \(owner)") }
}

extension NetworkDefinition {
  /// The senders of the rules that allow cells other than the network's members.
  private var outsideSenders: [Selector] {
    rules.filter(\.allows).map(\.from).filter { !$0.owner.isExactly(key.owner) || $0.network != key.name }
  }

  /// Whether a rule allows cells other than the network's members.
  public var admitsOtherNetworks: Bool { !outsideSenders.isEmpty }

  /// The owner's other networks whose members a rule allows.
  public var admittedNetworks: [NetworkKey] {
    outsideSenders.filter { $0.owner.isExactly(key.owner) }.compactMap(\.network).map {
      NetworkKey(owner: key.owner, name: $0)
    }
  }

  /// Returns whether a cell is no member, has egress, and is the sender in a rule that allows.
  public func mayAdmit(_ member: NetworkMember) -> Bool {
    guard member.hasEgress, !member.networks.contains(key) else { return false }
    let sender = member.rules
    return outsideSenders.contains { $0.matches(sender.network, replicaOf: sender.replicaOf) }
  }

  /// Returns a sentence that says which of its rules for other networks do not hold across nodes, or `nil` if all do.
  ///
  /// - Parameter localNetworks: The names of those ``admittedNetworks`` that do not span nodes.
  public func crossNodeLimit(localNetworks: [String]) -> String? {
    guard admitsOtherNetworks else { return nil }
    guard spans else { return "its rules admit other networks only on the same node, since it does not span nodes" }
    if let name = localNetworks.first {
      return "its rules admit the network \(name) only on the same node, since that does not span nodes"
    }
    guard outsideSenders.contains(where: { $0.network == nil || !$0.owner.isExactly(key.owner) }) else { return nil }
    return "its rules with from.owner admit a cell on another node only if that is in a network that spans nodes"
  }
}
