/// A table as `nft list ruleset` prints it, and what it does with a packet.
struct ForeignTable {
  private struct Rule {
    /// What comes before the verdict, without counters and logging; a set is one word.
    var conditions: [Substring]
    var verdict: Substring
    /// Of `jump` and `goto`.
    var target: String
  }

  private struct Chain {
    var name: String
    /// The line with hook and policy of a base chain.
    var head: Substring = ""
    var rules: [Rule] = []
  }

  /// Family and name.
  private(set) var name: String
  private var chains: [Chain] = []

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
        chain?.head = line
      } else if chain != nil {
        chain?.rules += read(Self.words(line))
      }
    }
    return tables
  }

  /// Text in quotes or braces is one word.
  static func words(_ line: Substring) -> [Substring] {
    var closing: Character?
    return line.split { character in
      if closing == nil { closing = ["\"": "\"", "{": "}"][character] } else if character == closing { closing = nil }
      return character == " " && closing == nil
    }
  }

  /// - Returns: none for a rule without a verdict, and one for each entry of a verdict map.
  private static func read(_ words: [Substring]) -> [Rule] {
    if let map = words.dropLast().firstIndex(of: "vmap") {
      return words[map + 1].split { "{},".contains($0) }.flatMap { entry in
        read(Array(words[..<map]) + entry.split(separator: " ").filter { $0 != ":" })
      }
    }
    let verdicts: [Substring] = ["accept", "drop", "reject", "return", "jump", "goto"]
    guard let end = words.firstIndex(where: verdicts.contains) else { return [] }
    let conditions = words[..<end].prefix { $0 != "counter" && $0 != "log" }
    let target = String(words.dropFirst(end + 1).first ?? "")
    return [Rule(conditions: Array(conditions), verdict: words[end], target: target)]
  }

  /// The chains that refuse one of the packets.
  func blockingChains(hook: String, packets: [SamplePacket]) -> [String] {
    let seen = packets.filter { name.hasPrefix("inet ") || name.hasPrefix($0.isIPv6 ? "ip6 " : "ip ") }
    return chains.filter { chain in
      guard chain.head.contains(" hook \(hook) ") else { return false }
      return seen.contains { packet in
        var budget = 100_000
        return !(accepts(chain, packet, depth: 0, &budget) ?? !chain.head.contains("policy drop"))
      }
    }.map(\.name)
  }

  func chains(reachedFrom name: String) -> Set<String> {
    var reached: Set = [name]
    var pending = [name]
    while let next = pending.popLast() {
      let targets = chains.first { $0.name == next }?.rules.map(\.target) ?? []
      pending += targets.filter { reached.insert($0).inserted }
    }
    return reached
  }

  /// - Returns: `nil` if the packet returns to the calling chain.
  private func accepts(_ chain: Chain, _ packet: SamplePacket, depth: Int, _ budget: inout Int) -> Bool? {
    for rule in chain.rules where packet.meets(rule.conditions, ofRefusal: ["drop", "reject"].contains(rule.verdict)) {
      switch rule.verdict {
      case "accept": return true
      case "drop", "reject": return false
      case "return": return nil
      default:
        budget -= 1
        // The kernel allows 16 levels.
        guard depth < 16, budget > 0, let next = chains.first(where: { $0.name == rule.target }) else { continue }
        let verdict = accepts(next, packet, depth: depth + 1, &budget)
        if verdict != nil || rule.verdict == "goto" { return verdict }
      }
    }
    return nil
  }
}
