import Dialer
import System

/// Firewall rules of other programs, such as Docker, ufw and firewalld, that block the traffic of cells.
public enum ForeignFilter {
  /// A chain that drops or rejects whatever its rules do not accept.
  public struct Block: Sendable, Equatable {
    public enum Firewall: String, Sendable { case docker = "Docker", ufw, firewalld, iptables, nftables }

    public var firewall: Firewall
    public var table: String
    public var chain: String

    /// The variant of that program for this table.
    public var iptables: String {
      (table.hasPrefix("ip6 ") ? "ip6tables" : "iptables") + (table.hasSuffix(" legacy") ? "-legacy" : "")
    }

    /// Lets the forwarded traffic of cells pass. ufw and firewalld keep it across a reboot.
    public var command: String {
      switch firewall {
      case .ufw: return "ufw route prepend allow in on ae+ && ufw route prepend allow out on ae+"
      case .firewalld: return "firewall-cmd --permanent --zone=trusted --add-interface=ae+ && firewall-cmd --reload"
      case .docker, .iptables:
        let insert = "\(iptables) -I \(firewall == .docker ? "DOCKER-USER" : chain)"
        return "\(insert) -i ae+ -j ACCEPT; \(insert) -o ae+ -j ACCEPT"
      case .nftables:
        let insert = "nft insert rule \(table) \(chain)"
        return "\(insert) iifname '\"ae*\"' accept; \(insert) oifname '\"ae*\"' accept"
      }
    }
  }

  /// The rules of iptables-legacy, to be added to those of nft.
  public static func legacyRules() throws(SystemError) -> String { try LegacyTables.read() }

  /// - Parameters:
  ///   - rules: the output of `nft list ruleset`.
  ///   - hook: `forward` for the connections of cells, `input` for a new one from another host.
  ///   - pools: the addresses of cells; those of the node's declared networks are added.
  /// - Returns: one for each command that is needed.
  public static func blocks(_ rules: String, hook: String = "forward", pools: [IPNetwork]) -> [Block] {
    blocks(rules, hook: hook, pools: pools, in: (try? Surroundings.look()) ?? Surroundings())
  }

  static func blocks(_ rules: String, hook: String = "forward", pools: [IPNetwork], in node: Surroundings) -> [Block] {
    let declared = node.bridges.map(\.network).filter { !($0.isIPv6 && $0.address[0] >= 0xfe) }
    let ranges = pools.filter { node.hasIPv6 || !$0.isIPv6 } + declared
    let packets = ranges.flatMap { range in
      let exit = range.isIPv6 ? node.exit6 : node.exit
      let stranger = SamplePacket(from: .outside(link: exit), to: .outside(link: nil), isIPv6: range.isIPv6)
      return hook == "forward" ? SamplePacket.ofCells(in: range, exit: exit) : [stranger]
    }
    var blocks: [Block] = []
    for table in ForeignTable.all(in: rules) where !table.name.hasPrefix("inet aether_") {
      for chain in table.blockingChains(hook: hook, packets: packets) {
        let block = Block(firewall: firewall(of: table, chain: chain), table: table.name, chain: chain)
        if !blocks.contains(where: { $0.command == block.command }) { blocks.append(block) }
      }
    }
    return blocks
  }

  /// What an administrator can do about it; nil when nothing blocks cells.
  static func advice(_ rules: String, pools: [IPNetwork]) -> String? {
    let blocks = blocks(rules + ((try? legacyRules()) ?? ""), pools: pools)
    guard let first = blocks.first else { return nil }
    return "a firewall of the node (\(first.firewall.rawValue), table \(first.table), chain \(first.chain)) blocks the "
      + "traffic of cells to each other or to the outside; as root, allow it with: "
      + blocks.map(\.command).joined(separator: "; ")
  }

  private static func firewall(of table: ForeignTable, chain: String) -> Block.Firewall {
    if table.name.hasSuffix(" firewalld") { return .firewalld }
    guard ["ip filter", "ip6 filter", "ip legacy", "ip6 legacy"].contains(table.name),
      ["FORWARD", "INPUT"].contains(chain)
    else {
      return .nftables
    }
    let reached = table.chains(reachedFrom: chain)
    if reached.contains(where: { $0.hasPrefix("ufw") && $0.contains("-user-") }) { return .ufw }
    return reached.contains("DOCKER-USER") ? .docker : .iptables
  }
}
