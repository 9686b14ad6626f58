import Dialer

/// The rules for the tunnel to other nodes. Both nodes check each connection, since either may not know yet that the other
/// has given an address to another cell.
extension FilterRules {
  /// Parts of the table.
  var tunnelChains: [String] {
    [
      "chain departures {", "}", "chain arrivals {", "}", "chain abroad {", "jump departures", "goto denied", "}",
      "chain visiting {", "oifname != \"\(prefix)*\" drop", "ct state established,related accept",
      "ct state invalid drop", "jump arrivals", "goto denied", "}",
      "chain tunnelled {", "ct state established,related accept", "tcp dport \(Overlay.relayPort) accept",
      "icmp type echo-request accept", "drop", "}",
    ]
  }

  var withoutRemoteMembers: String { "flush chain \(head) departures\nflush chain \(head) arrivals\n" }

  /// A cell may send from any of its addresses. The policy is applied at the receiver's node.
  func connecting(_ near: [Member], with far: [Member], in key: NetworkKey, policy: NetworkDefinition?) -> String {
    func rule(_ chain: String, _ senders: [Member], _ receivers: [Member], _ end: String) -> String {
      let sides = [senders.flatMap(\.addresses), receivers.flatMap { $0.addresses(in: key) }]
        .map { Set($0.filter { !$0.isIPv6 }.map(\.description)).sorted().joined(separator: ", ") }
      return sides.contains("")
        ? "" : "add rule \(head) \(chain) ip saddr { \(sides[0]) } ip daddr { \(sides[1]) } \(end)\n"
    }
    var text = rule("departures", near, far, "accept")
    for each in policy?.rules ?? [] {
      let senders = far.filter { each.from.matches($0.network, replicaOf: $0.replicaOf) }
      let receivers = near.filter { each.to.matches($0.network, replicaOf: $0.replicaOf) }
      text += rule("arrivals", senders, receivers, match(each.service) + (each.allows ? "accept" : "goto denied"))
    }
    return text + (policy?.allowsByDefault == false ? "" : rule("arrivals", far, near, "accept"))
  }
}
