import JSON
import Model

/// An item of a feed that may be a public good.
public struct Discovery: Sendable, Equatable {
  /// The replicated state takes 4096 bytes, including what the scout adds.
  static let bytesMax = 3600
  /// Verification passes from this many points.
  public static let pointsNeeded = 60
  private static let knownSites = ["github.com", "arxiv.org", "nature.com", "medium.com"]

  public var title: String
  public var url: String
  public var description: String
  public var category: String
  /// 0 to 100.
  public var score: Int

  public var json: JSON {
    [
      "title": .string(title), "url": .string(url), "description": .string(description),
      "category": .string(category), "score": .integer(Int64(score)),
    ]
  }

  /// Whether this is its category, or a word in its text.
  public func concerns(_ topic: String) -> Bool {
    category.lowercased() == topic.lowercased() || "\(title) \(description)".lowercased().contains(topic.lowercased())
  }

  /// Aether Swarm's checks: the points of those that it passes, up to 100, and their names.
  public func verification(isReachable: Bool) -> (points: Int, passed: [String]) {
    let passed = [
      (isReachable, 30, "URL reachable"), (description.unicodeScalars.count > 50, 20, "detailed description"),
      ((11...199).contains(title.unicodeScalars.count), 15, "usable title"), (score > 70, 20, "high score"),
      (Self.knownSites.contains { url.contains($0) }, 15, "known site"),
    ].filter(\.0)
    return (passed.reduce(0) { $0 + $1.1 }, passed.map(\.2))
  }
}
