/// Firewall rules of other programs, such as Docker, ufw and firewalld, that block the traffic of cells.
public enum ForeignFilter {
  /// A chain that drops or rejects whatever its rules do not accept.
  public struct Block: Sendable, Equatable {
    public enum Firewall: String, Sendable { case docker = "Docker", ufw, firewalld, iptables, nftables }

    public var firewall: Firewall
    public var table: String
    public var chain: String

    /// Lets the forwarded traffic of cells pass. ufw and firewalld keep it across a reboot.
    public var command: String {
      switch firewall {
      case .ufw: return "ufw route allow in on ae+ && ufw route allow out on ae+"
      case .firewalld: return "firewall-cmd --permanent --zone=trusted --add-interface=ae+ && firewall-cmd --reload"
      case .docker, .iptables:
        let chain = firewall == .docker ? "DOCKER-USER" : chain
        return "iptables -I \(chain) -i ae+ -j ACCEPT; iptables -I \(chain) -o ae+ -j ACCEPT"
      case .nftables:
        let insert = "nft insert rule \(table) \(chain)"
        return "\(insert) iifname '\"ae*\"' accept; \(insert) oifname '\"ae*\"' accept"
      }
    }
  }

  private struct Table {
    var name: String
    /// The lines of each chain, without indentation.
    var chains: [(name: String, lines: [Substring])] = []
  }

  /// - Parameters:
  ///   - rules: the output of `nft list ruleset`.
  ///   - hook: `forward` or `input`.
  ///   - pools: a table that names these, or the links of cells, counts as open to forwarded traffic.
  public static func blocks(_ rules: String, hook: String = "forward", pools: [IPNetwork]) -> [Block] {
    let marks = hook == "forward" ? ["ifname \"ae*\""] + pools.map { "addr \($0)" } : []
    return tables(rules).flatMap { table -> [Block] in
      let isOpened = table.chains.contains { $0.lines.contains { line in marks.contains { line.contains($0) } } }
      // The rules for IPv6 mirror those for IPv4.
      if isOpened || table.name.hasPrefix("inet aether_") || table.name.hasPrefix("ip6 ") { return [] }
      return table.chains.filter { isClosed($0.lines, hook: hook) }.map {
        Block(firewall: firewall(of: table), table: table.name, chain: $0.name)
      }
    }
  }

  /// What an administrator can do about it; nil when nothing blocks cells.
  static func advice(_ rules: String, pools: [IPNetwork]) -> String? {
    let blocks = blocks(rules, pools: pools)
    guard let first = blocks.first else { return nil }
    return "a firewall of the node (\(first.firewall.rawValue), table \(first.table), chain \(first.chain)) blocks the "
      + "traffic of cells to each other and to the outside; allow it with: "
      + blocks.map(\.command).joined(separator: "; ")
  }

  private static func tables(_ rules: String) -> [Table] {
    var tables: [Table] = []
    var isInChain = false
    for indented in rules.split(separator: "\n") {
      let line = indented.drop { $0 == " " || $0 == "\t" }
      let words = line.split(separator: " ", maxSplits: 3)
      if words.first == "table", words.count > 2 {
        tables.append(Table(name: words[1...2].joined(separator: " ")))
      } else if let last = tables.indices.last {
        if words.first == "chain", words.count > 1 {
          tables[last].chains.append((String(words[1]), []))
          isInChain = true
        } else if line == "}" {
          isInChain = false
        } else if isInChain {
          tables[last].chains[tables[last].chains.count - 1].lines.append(line)
        }
      }
    }
    return tables
  }

  /// By its policy, or by a rule without conditions.
  private static func isClosed(_ lines: [Substring], hook: String) -> Bool {
    guard let head = lines.first(where: { $0.contains(" hook \(hook) ") }) else { return false }
    for line in lines {
      let words = line.split(separator: " ")
      // iptables counts for every rule: `counter packets 0 bytes 0`.
      let verdict = words.dropFirst(words.first != "counter" ? 0 : words.dropFirst().first == "packets" ? 5 : 1).first
      if verdict == "accept" { return false }
      if verdict == "drop" || verdict == "reject" { return true }
    }
    return head.contains("policy drop")
  }

  private static func firewall(of table: Table) -> Block.Firewall {
    if table.name.hasSuffix(" firewalld") { return .firewalld }
    guard table.name == "ip filter", table.chains.contains(where: { ["FORWARD", "INPUT"].contains($0.name) }) else {
      return .nftables
    }
    if table.chains.contains(where: { $0.name == "ufw-user-forward" }) { return .ufw }
    return table.chains.contains { $0.name == "DOCKER-USER" } ? .docker : .iptables
  }
}
