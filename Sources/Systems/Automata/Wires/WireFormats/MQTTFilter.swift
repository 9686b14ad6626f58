/// What a subscription matches (MQTT 3.1.1, section 4.7). Topics are compared as bytes.
public struct MQTTFilter: Sendable, Hashable {
  private static let one = Array("+".utf8)
  private static let rest = Array("#".utf8)

  private let levels: [[UInt8]]

  /// - Parameter text: a valid filter or topic.
  public init(_ text: String) {
    levels = text.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map(Array.init)
  }

  public var hasWildcards: Bool { levels.contains { $0 == Self.one || $0 == Self.rest } }

  /// Whether some topic matches both; for a topic, whether it matches.
  public func overlaps(_ other: MQTTFilter) -> Bool {
    for index in 0..<max(levels.count, other.levels.count) {
      let own = levels.dropFirst(index).first
      let others = other.levels.dropFirst(index).first
      if own == Self.rest || others == Self.rest { return true }
      guard let own, let others, own == others || own == Self.one || others == Self.one else { return false }
    }
    return true
  }
}
