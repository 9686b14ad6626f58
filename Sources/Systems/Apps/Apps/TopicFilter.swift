/// An MQTT topic filter (MQTT 3.1.1 section 4.7): levels separated by slashes, `+` for any one level, `#` for all that
/// follow.
struct TopicFilter: Sendable, Hashable {
  static let bytesMax = 1024

  let text: String
  private let levels: [Substring]

  /// `nil` if a wildcard is not a whole level, or `#` is not the last one.
  init?(_ text: String) {
    guard !text.isEmpty, text.utf8.count <= Self.bytesMax, !text.utf8.contains(0) else { return nil }
    let levels = text.split(separator: "/", omittingEmptySubsequences: false)
    for (index, level) in levels.enumerated() where level.utf8.contains(where: { $0 == 0x23 || $0 == 0x2B }) {
      guard level == "+" || (level == "#" && index == levels.count - 1) else { return nil }
    }
    self.text = text
    self.levels = levels
  }

  var hasWildcards: Bool { levels.contains { $0 == "+" || $0 == "#" } }

  /// Whether this filter matches every topic that the other one matches. A topic is a filter without wildcards.
  func covers(_ other: TopicFilter) -> Bool {
    // Leading wildcards do not match the broker's own topics (section 4.7.2).
    if other.levels[0].utf8.first == UInt8(ascii: "$"), levels[0] == "#" || levels[0] == "+" { return false }
    for (index, level) in levels.enumerated() {
      // Also matches the parent level: `a/#` matches `a`.
      if level == "#" { return true }
      guard index < other.levels.count, other.levels[index] != "#" else { return false }
      guard level == "+" || level == other.levels[index] else { return false }
    }
    return levels.count == other.levels.count
  }
}
