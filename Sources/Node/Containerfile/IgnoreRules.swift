/// The patterns of a `.containerignore` or `.dockerignore`. The last one that matches a file, or a folder above it,
/// decides; one with `!` in front makes an exception.
public struct IgnoreRules: Sendable {
  fileprivate struct Rule {
    /// `nil` is `**`: any number of folders.
    var parts: [Wildcard?]
    var isException: Bool
  }

  /// What the rules say about one path.
  public struct Place: Sendable {
    fileprivate var rules: [Rule]
    /// For each rule, the parts that could match the next name.
    fileprivate var positions: [[Int]]
    /// The last rule that has matched.
    fileprivate var decisive = -1

    public var isIgnored: Bool { decisive >= 0 && !rules[decisive].isException }

    /// Whether something in this folder may be wanted although the folder is ignored.
    public var mayHaveExceptions: Bool {
      rules.indices.contains { $0 > decisive && rules[$0].isException && !positions[$0].isEmpty }
    }

    public func entering(_ name: [UInt8]) -> Place {
      if rules.isEmpty { return self }
      let name = String(decoding: name, as: UTF8.self).scalars
      var (next, steps) = (self, 0)
      for index in rules.indices where index > decisive && !positions[index].isEmpty {
        let parts = rules[index].parts
        var reached: Set<Int> = []
        for start in positions[index] {
          var position = start
          if parts[position] == nil {
            reached.insert(position)
            position += 1
          }
          if parts[position]?.matches(name, steps: &steps) == true { reached.insert(position + 1) }
        }
        if reached.remove(parts.count) != nil { next.decisive = index }
        next.positions[index] = Array(reached)
      }
      return next
    }
  }

  private var rules: [Rule] = []

  public init() {}

  public init(_ text: String) throws(ContainerfileError) {
    for (index, line) in text.lines.enumerated() where line.first != "#" && !line.trimmed.isEmpty {
      guard line.trimmed != ["!"] else { throw ContainerfileError("a pattern must follow the !", line: index + 1) }
      add(String(line.trimmed))
    }
  }

  mutating func add(_ pattern: String) {
    let isException = pattern.scalars.first == "!"
    var wildcards: [Wildcard?] = []
    for part in parts(ofPath: isException ? String(pattern.scalars.dropFirst().trimmed) : pattern) {
      if part.hasPrefix("**"), wildcards.last != .some(nil) { wildcards.append(nil) }
      if part != "**" { wildcards.append(Wildcard(part)) }
    }
    if wildcards.last == .some(nil) { wildcards.append(Wildcard("*")) }
    if !wildcards.isEmpty { rules.append(Rule(parts: wildcards, isException: isException)) }
  }

  /// The context itself.
  public var top: Place { Place(rules: rules, positions: rules.map { _ in [0] }) }
}
