/// A table of another firewall, parsed from `nft list ruleset`. It can simulate what the table does with a packet.
struct ForeignTable {
  private struct Rule {
    /// The words before the verdict, without counters and logging. A set is one word.
    var conditions: [Substring]
    var verdict: Substring
    /// The chain that `jump` or `goto` leads to.
    var target: String
  }

  private struct Chain {
    var name: String
    /// The line that gives the hook and the policy of a base chain.
    var hookLine: Substring = ""
    var rules: [Rule] = []
  }

  /// The family and name of the table, such as `ip filter`.
  private(set) var name: String
  private var chains: [Chain] = []

  /// Parses all tables in the output of `nft list ruleset`.
  static func all(in rules: String) -> [ForeignTable] {
    var tables: [ForeignTable] = []
    var chain: Chain?
    for indented in rules.split(separator: "\n") {
      let line = indented.drop { $0 == " " || $0 == "\t" }
      let words = line.split(separator: " ", maxSplits: 3)
      if words.first == "table", words.count > 2 {
        tables.append(ForeignTable(name: words[1...2].joined(separator: " ")))
      } else if words.first == "chain", words.count > 1 {
        chain = Chain(name: String(words[1]))
      } else if line == "}" {
        if let ended = chain.take(), !tables.isEmpty { tables[tables.count - 1].chains.append(ended) }
      } else if words.first == "type" {
        chain?.hookLine = line
      } else if chain != nil {
        chain?.rules += parseRules(Self.words(line))
      }
    }
    return tables
  }

  /// Splits a line at spaces. Text in quotes or braces is one word.
  static func words(_ line: Substring) -> [Substring] {
    var closing: Character?
    return line.split { character in
      if closing == nil {
        closing = ["\"": "\"", "{": "}"][character]
      } else if character == closing {
        closing = nil
      }
      return character == " " && closing == nil
    }
  }

  /// Parses one line of a chain. It returns no rule for a line without a verdict, and one for each entry of a verdict
  /// map.
  private static func parseRules(_ words: [Substring]) -> [Rule] {
    if let map = words.dropLast().firstIndex(of: "vmap") {
      return words[map + 1].split { "{},".contains($0) }.flatMap { entry in
        parseRules(Array(words[..<map]) + entry.split(separator: " ").filter { $0 != ":" })
      }
    }
    let verdicts: [Substring] = ["accept", "drop", "reject", "return", "jump", "goto"]
    guard let end = words.firstIndex(where: verdicts.contains) else { return [] }
    let conditions = words[..<end].prefix { $0 != "counter" && $0 != "log" }
    let target = String(words.dropFirst(end + 1).first ?? "")
    return [Rule(conditions: Array(conditions), verdict: words[end], target: target)]
  }

  /// Returns the names of the base chains at `hook` that drop or reject one of the packets.
  func blockingChains(hook: String, packets: [SamplePacket]) -> [String] {
    let relevantPackets = packets.filter { name.hasPrefix("inet ") || name.hasPrefix($0.isIPv6 ? "ip6 " : "ip ") }
    return chains.filter { chain in
      guard chain.hookLine.contains(" hook \(hook) ") else { return false }
      return relevantPackets.contains { packet in
        var budget = 100_000
        return !(accepts(chain, packet, depth: 0, &budget) ?? !chain.hookLine.contains("policy drop"))
      }
    }.map(\.name)
  }

  /// Returns the given chain and all chains that it jumps to, directly or indirectly.
  func chains(reachedFrom name: String) -> Set<String> {
    var reached: Set = [name]
    var pending = [name]
    while let next = pending.popLast() {
      let targets = chains.first { $0.name == next }?.rules.map(\.target) ?? []
      pending += targets.filter { reached.insert($0).inserted }
    }
    return reached
  }

  /// Returns whether a chain accepts a packet, or `nil` if the packet returns to the calling chain.
  ///
  /// - Parameter budget: The number of jumps that may still be followed.
  private func accepts(_ chain: Chain, _ packet: SamplePacket, depth: Int, _ budget: inout Int) -> Bool? {
    for rule in chain.rules {
      let isRefusal = rule.verdict == "drop" || rule.verdict == "reject"
      guard packet.matches(rule.conditions, isRefusal: isRefusal) else { continue }
      switch rule.verdict {
      case "accept": return true
      case "drop", "reject": return false
      case "return": return nil
      default:
        budget -= 1
        // The kernel allows 16 levels of jumps.
        guard depth < 16, budget > 0, let next = chains.first(where: { $0.name == rule.target }) else { continue }
        let verdict = accepts(next, packet, depth: depth + 1, &budget)
        if verdict != nil || rule.verdict == "goto" { return verdict }
      }
    }
    return nil
  }
}
