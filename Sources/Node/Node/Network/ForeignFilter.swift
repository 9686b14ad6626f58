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

    /// The name of the iptables program that manages this table.
    public var iptables: String {
      (table.hasPrefix("ip6 ") ? "ip6tables" : "iptables") + (table.hasSuffix(" legacy") ? "-legacy" : "")
    }

    /// The shell command that lets the forwarded traffic of cells pass. With ufw and firewalld, its effect survives a
    /// reboot.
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

  /// Returns the rules of iptables-legacy in nft's syntax, to be appended to the output of nft.
  public static func legacyRules() throws(SystemError) -> String { try LegacyTables.read() }

  /// Returns the chains that block traffic, one for each command that is needed to unblock it.
  ///
  /// - Parameters:
  ///   - rules: The output of `nft list ruleset`.
  ///   - hook: `forward` for the connections of cells, or `input` for a new connection from another host.
  ///   - pools: The address ranges of cells. The ranges of the node's declared networks are added to them.
  public static func blocks(_ rules: String, hook: String = "forward", pools: [IPNetwork]) -> [Block] {
    blocks(rules, hook: hook, pools: pools, in: (try? Surroundings.look()) ?? Surroundings())
  }

  static func blocks(_ rules: String, hook: String = "forward", pools: [IPNetwork], in node: Surroundings) -> [Block] {
    let declared = node.bridges.map(\.network).filter { !($0.isIPv6 && $0.address[0] >= 0xfe) }
    let ranges = pools.filter { node.hasIPv6 || !$0.isIPv6 } + declared
    let packets = ranges.flatMap { range in
      let exit = range.isIPv6 ? node.exit6 : node.exit
      let incoming = SamplePacket(from: .outside(link: exit), to: .outside(link: nil), isIPv6: range.isIPv6)
      return hook == "forward" ? SamplePacket.ofCells(in: range, exit: exit) : [incoming]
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

  /// Returns advice for an administrator on how to unblock the traffic of cells, or `nil` if nothing blocks it.
  static func advice(_ rules: String, pools: [IPNetwork]) -> String? {
    let blocks = blocks(rules + ((try? legacyRules()) ?? ""), pools: pools)
    guard let first = blocks.first else { return nil }
    return "a firewall of the node (\(first.firewall.rawValue), table \(first.table), chain \(first.chain)) blocks the "
      + "traffic of cells to each other or to the outside; as root, allow it with: "
      + blocks.map(\.command).joined(separator: "; ")
  }

  /// Returns the program that probably manages a chain.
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
