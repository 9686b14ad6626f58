/// Hands out names, and appends a number to a name that is already taken.
struct UniqueNames {
  private static let luaKeywords =
    "and break do else elseif end false for function goto if in local nil not or repeat return then true until while"
    .fields
  private static let identifierLengthMax = 80

  private var taken: Set<String>
  /// The last number that was appended to each name.
  private var lastNumbers: [String: Int] = [:]

  init(reserved: [String] = []) { taken = Set(reserved) }

  /// Turns a name into a Lua identifier. Characters that an identifier cannot contain become underscores.
  static func identifier(_ name: String) -> String {
    let parts = name.utf8.split(omittingEmptySubsequences: false) { !$0.isInIdentifier }
    // Empty parts at the ends stay, so that leading and trailing characters leave an underscore too.
    let keptIndices = parts.indices.filter { !parts[$0].isEmpty || $0 == 0 || $0 == parts.count - 1 }
    let joined = keptIndices.map { String(bytes: parts[$0]) }.joined(separator: "_")
    let identifier = String(joined.prefix(identifierLengthMax))
    guard let first = identifier.utf8.first, !first.isDigit, !luaKeywords.contains(identifier) else {
      return "_" + identifier
    }
    return identifier
  }

  /// Keeps a name from being handed out.
  mutating func reserve(_ name: String) { taken.insert(name) }

  /// Returns `preferred` if it is free, and otherwise the first free one of `preferred_2`, `preferred_3` and so on.
  mutating func take(_ preferred: String) -> String {
    var name = preferred
    while !taken.insert(name).inserted {
      let number = (lastNumbers[preferred] ?? 1) + 1
      lastNumbers[preferred] = number
      name = "\(preferred)_\(number)"
    }
    return name
  }
}
