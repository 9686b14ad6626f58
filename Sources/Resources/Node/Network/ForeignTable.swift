/// A table as `nft list ruleset` prints it, and what it does with the first packet of a connection.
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
      } else if chain != nil, let rule = rule(line) {
        chain?.rules.append(rule)
      }
    }
    return tables
  }

  /// - Returns: `nil` for a rule without a verdict.
  private static func rule(_ line: Substring) -> Rule? {
    var closing: Character?
    let words = line.split { character in
      if closing == nil { closing = ["\"": "\"", "{": "}"][character] } else if character == closing { closing = nil }
      return character == " " && closing == nil
    }
    let verdicts: [Substring] = ["accept", "drop", "reject", "return", "jump", "goto"]
    guard let end = words.firstIndex(where: verdicts.contains) else { return nil }
    let conditions = words[..<end].prefix { $0 != "counter" && $0 != "log" }
    return Rule(
      conditions: Array(conditions), verdict: words[end], target: String(words.dropFirst(end + 1).first ?? ""))
  }

  /// - Parameter cells: their addresses, for a packet between two of them; `nil` for a packet of a stranger.
  func blockingChains(hook: String, cells: [IPNetwork]?) -> [String] {
    chains.filter { chain in
      guard chain.head.contains(" hook \(hook) ") else { return false }
      var budget = 100_000
      return !(accepts(chain, cells, depth: 0, &budget) ?? !chain.head.contains("policy drop"))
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
  private func accepts(_ chain: Chain, _ cells: [IPNetwork]?, depth: Int, _ budget: inout Int) -> Bool? {
    for rule in chain.rules where Self.matches(rule, cells) {
      switch rule.verdict {
      case "accept": return true
      case "drop", "reject": return false
      case "return": return nil
      default:
        budget -= 1
        // The kernel allows 16 levels.
        guard depth < 16, budget > 0, let next = chains.first(where: { $0.name == rule.target }) else { continue }
        let verdict = accepts(next, cells, depth: depth + 1, &budget)
        if verdict != nil || rule.verdict == "goto" { return verdict }
      }
    }
    return nil
  }

  /// A condition that is not understood does not hold, except in a rule that an administrator has written to let cells pass.
  private static func matches(_ rule: Rule, _ cells: [IPNetwork]?) -> Bool {
    let words = rule.conditions
    if words.isEmpty || (words.count == 3 && words[0...1] == ["ct", "state"] && words[2].contains("new")) {
      return true
    }
    guard let cells else { return false }
    let namesCells = zip(words, words.dropFirst()).contains { subject, value in
      let values = value.split { "{}, \"".contains($0) }
      if subject.hasSuffix("ifname") { return values.contains { ["ae*", "a*"].contains($0) } }
      return subject == "saddr"
        && values.compactMap { IPNetwork(String($0)) }.contains { cells.contains(where: $0.contains) }
    }
    return namesCells && (words.count <= 3 || !["drop", "reject"].contains(rule.verdict))
  }
}
