import Dialer

/// The rules for the tunnel to other nodes. Both nodes check each connection, since either may not know yet that the other
/// has given an address to another cell.
extension FilterRules {
  /// The chains for the tunnel. `abroad` filters outgoing traffic by the rules in `departures`, `visiting` filters
  /// traffic to cells by the rules in `arrivals`, and `tunnelled` filters traffic to the node itself.
  var tunnelChains: [String] {
    [
      "chain departures {", "}", "chain arrivals {", "}", "chain abroad {", "jump departures", "goto denied", "}",
      "chain visiting {", "oifname != \"\(prefix)*\" drop", "ct state established,related accept",
      "ct state invalid drop", "jump arrivals", "goto denied", "}",
      "chain tunnelled {", "ct state established,related accept", "tcp dport \(Overlay.relayPort) accept",
      "icmp type echo-request accept", "drop", "}",
    ]
  }

  /// The commands that remove all rules for members on other nodes.
  var withoutRemoteMembers: String { "flush chain \(head) departures\nflush chain \(head) arrivals\n" }

  /// Returns the rules that connect the local and the remote members of a network. A cell may send from any of its
  /// addresses. The network's policy is applied on the receiver's node.
  ///
  /// - Parameter outsiders: The cells on other nodes that are no members. Only a rule of the policy admits them.
  func connecting(
    _ localMembers: [Member], with remoteMembers: [Member], outsiders: [Member] = [], in key: NetworkKey,
    policy: NetworkDefinition?
  ) -> String {
    func rule(_ chain: String, _ senders: [Member], _ receivers: [Member], _ verdict: String) -> String {
      tunnelRule(chain, from: senders.flatMap(\.addresses), to: receivers.flatMap { $0.addresses(in: key) }, verdict)
    }
    let candidates = remoteMembers + outsiders
    var text = rule("departures", localMembers, remoteMembers, "accept")
    for policyRule in policy?.rules ?? [] {
      let senders = candidates.filter { policyRule.from.matches($0.network, replicaOf: $0.replicaOf) }
      let receivers = localMembers.filter { policyRule.to.matches($0.network, replicaOf: $0.replicaOf) }
      text += rule(
        "arrivals", senders, receivers, match(policyRule.service) + (policyRule.allows ? "accept" : "goto denied"))
    }
    return text + (policy?.allowsByDefault == false ? "" : rule("arrivals", remoteMembers, localMembers, "accept"))
  }

  /// Returns the rule that lets cells connect to members of another network on other nodes, as far as their egress
  /// allows.
  func departing(from senders: [IPNetwork], to receivers: [IPNetwork]) -> String {
    tunnelRule("departures", from: senders, to: receivers, "goto invited")
  }

  /// Returns nothing if a side has no IPv4 address.
  private func tunnelRule(_ chain: String, from senders: [IPNetwork], to receivers: [IPNetwork], _ verdict: String)
    -> String
  {
    let sides = [senders, receivers].map { side in
      Set(side.filter { !$0.isIPv6 }.map(\.description)).sorted().joined(separator: ", ")
    }
    guard !sides.contains("") else { return "" }
    return "add rule \(head) \(chain) ip saddr { \(sides[0]) } ip daddr { \(sides[1]) } \(verdict)\n"
  }
}
