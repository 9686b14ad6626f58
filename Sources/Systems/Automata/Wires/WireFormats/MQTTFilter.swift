/// An MQTT topic filter (MQTT 3.1.1, section 4.7), or a topic, which is a filter without wildcards. Levels are compared
/// as bytes.
public struct MQTTFilter: Sendable, Hashable {
  private static let singleLevelWildcard = Array("+".utf8)
  private static let multiLevelWildcard = Array("#".utf8)

  private let levels: [[UInt8]]

  /// - Parameter text: a valid filter or topic.
  public init(_ text: String) {
    levels = text.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map(Array.init)
  }

  public var hasWildcards: Bool { levels.contains { $0 == Self.singleLevelWildcard || $0 == Self.multiLevelWildcard } }

  /// Returns whether some topic matches both filters. If `other` is a topic, that is whether it matches this filter.
  public func overlaps(_ other: MQTTFilter) -> Bool {
    for index in 0..<max(levels.count, other.levels.count) {
      let level = levels.dropFirst(index).first
      let otherLevel = other.levels.dropFirst(index).first
      if level == Self.multiLevelWildcard || otherLevel == Self.multiLevelWildcard { return true }
      guard let level, let otherLevel else { return false }
      let hasWildcard = level == Self.singleLevelWildcard || otherLevel == Self.singleLevelWildcard
      guard hasWildcard || level == otherLevel else { return false }
    }
    return true
  }
}
