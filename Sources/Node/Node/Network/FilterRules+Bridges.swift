/// The rules of declared networks.
///
/// A table of the family `bridge` checks who sends a frame. Policies are in the table `inet`, where connections are
/// tracked on every kernel: a network that restricts its members has all their packets routed by the node.
extension FilterRules {
  func bridge(_ number: UInt32) -> String { "\(prefix)n\(String(number, radix: 16))" }

  static func text(hardware: [UInt8]) -> String { hardware.map { String($0, radix: 16) }.joined(separator: ":") }

  var withoutBridgeTable: String { "table bridge \(table)\ndelete table bridge \(table)\n" }

  /// Recreates the table for bridges, in which nobody may send.
  var bridgeBase: String {
    withoutBridgeTable + """
      table bridge \(table) {
      set senders4 { type ifname . ether_addr . ipv4_addr; }
      set senders6 { type ifname . ether_addr . ipv6_addr; }
      \(AdvertisementCheck.supported.setDeclaration)
      set restricted { type ifname; }
      chain passing {
      iifname != @restricted accept
      meta pkttype { broadcast, multicast } drop
      ether daddr set \(Self.text(hardware: CellNetworks.nodeHardware)) meta pkttype set host accept
      }
      chain six {
      \(AdvertisementCheck.supported.rule)
      icmpv6 type nd-neighbor-solicit accept
      icmpv6 type { 130-134, 136, 137, 143 } drop
      goto passing
      }
      chain arriving { type filter hook prerouting priority -300; policy accept;
      iifname != "\(prefix)*" accept
      ether type ip iifname . ether saddr . ip saddr @senders4 goto passing
      ether type ip6 iifname . ether saddr . ip6 saddr @senders6 goto six
      ether type arp iifname . ether saddr . arp saddr ip @senders4 iifname . arp saddr ether . arp saddr ip @senders4 accept
      drop
      }
      chain output { type filter hook output priority 0; policy accept;
      oifname "\(prefix)*" icmp type redirect drop
      oifname "\(prefix)*" icmpv6 type nd-redirect drop
      }
      }

      """
  }

  /// The chain that decides about connections into a network.
  func adding(_ network: DeclaredNetwork) -> String {
    let (name, link) = ("policy_\(network.number)", "\"\(bridge(network.number))\"")
    // With the module br_netfilter, frames between ports pass here too.
    var rules = ["iifname \(link) icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept"]
    var lines = ["add chain \(head) \(name)"]
    for (index, rule) in network.definition.rules.enumerated() {
      for (family, digit, type) in Self.families {
        let (from, to) = ("from_\(network.number)_\(index)_\(digit)", "to_\(network.number)_\(index)_\(digit)")
        lines += [from, to].map { "add set \(head) \($0) { type \(type); }" }
        let match = "\(family) saddr @\(from) \(family) daddr @\(to) \(self.match(rule.service))"
        rules += rule.allows ? ["iifname \(link) \(match)accept", "\(match)goto invited"] : [match + "goto denied"]
      }
    }
    if network.definition.allowsByDefault { rules.append("iifname \(link) accept") }
    lines += (rules + ["goto denied"]).map { "add rule \(head) \(name) \($0)" }
    lines.append("add element \(head) networks { \(link) : goto \(name) }")
    if !network.definition.restrictsMembers { lines.append("add element \(head) open { \(link) . \(link) }") }
    lines += network.ranges.map {
      "add rule \(head) outgoing \(family($0)) saddr \($0) oifname != \"\(prefix)*\" masquerade"
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// What lets a cell send through a port. It may use all its addresses on each of its links, since an answer leaves by
  /// the default route wherever the question came in.
  func elements(port: Attachment, of member: Member) -> [Element] {
    let (head, link) = ("bridge \(table)", "\"\(port.link)\"")
    let addresses =
      port.addresses.contains(where: \.isIPv6)
      ? member.addresses + [port.linkLocal] : member.addresses.filter { !$0.isIPv6 }
    var elements = addresses.map {
      Element("\(head) senders\(digit($0))", "\(link) . \(Self.text(hardware: port.hardware)) . \($0)")
    }
    let targets = AdvertisementCheck.supported == .lookUpTarget ? addresses.filter(\.isIPv6) : []
    elements += targets.map { address in
      let digits = address.address.map { String(0x100 | UInt16($0), radix: 16).dropFirst() }.joined()
      return Element("\(head) targets", "\(link) . 0x\(digits)")
    }
    if network(of: port)?.definition.restrictsMembers == true { elements.append(Element("\(head) restricted", link)) }
    return elements
  }

  /// Its addresses in the sets of all rules that are about it.
  func policyElements(of member: Member) -> [Element] {
    var sets: [String] = []
    for network in networks.values {
      for (index, rule) in network.definition.rules.enumerated() {
        for (side, selector) in [("from", rule.from), ("to", rule.to)]
        where selector.matches(member.network, replicaOf: member.replicaOf) {
          sets.append("\(side)_\(network.number)_\(index)")
        }
      }
    }
    return sets.sorted().flatMap { set in member.addresses.map { Element("\(head) \(set)_\(digit($0))", "\($0)") } }
  }

  func network(of attachment: Attachment) -> DeclaredNetwork? { attachment.bridge.flatMap { networks[$0] } }
}
