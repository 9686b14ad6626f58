import JSON
import Model

/// An item of a feed that may be a public good.
public struct Discovery: Sendable, Equatable {
  /// The greatest size of a discovery. The replicated state accepts 4096 bytes, including what the scout adds.
  static let bytesMax = 3600
  /// The number of points that a discovery needs to pass verification.
  public static let pointsNeeded = 60
  private static let knownSites = ["github.com", "arxiv.org", "nature.com", "medium.com"]

  public var title: String
  public var url: String
  public var description: String
  public var category: String
  /// The rating of the item, from 0 to 100.
  public var score: Int

  public var json: JSON {
    [
      "title": .string(title), "url": .string(url), "description": .string(description),
      "category": .string(category), "score": .integer(Int64(score)),
    ]
  }

  /// Whether a topic is the discovery's category, or occurs in its title or description. Case is ignored.
  public func concerns(_ topic: String) -> Bool {
    category.lowercased() == topic.lowercased() || "\(title) \(description)".lowercased().contains(topic.lowercased())
  }

  /// Runs Aether Swarm's checks, and returns the points, up to 100, and the names of those that the discovery passes.
  public func verification(isReachable: Bool) -> (points: Int, passed: [String]) {
    let checks: [(isPassed: Bool, points: Int, name: String)] = [
      (isReachable, 30, "URL reachable"), (description.unicodeScalars.count > 50, 20, "detailed description"),
      ((11...199).contains(title.unicodeScalars.count), 15, "usable title"), (score > 70, 20, "high score"),
      (Self.knownSites.contains { url.contains($0) }, 15, "known site"),
    ]
    let passed = checks.filter(\.isPassed)
    return (passed.reduce(0) { $0 + $1.points }, passed.map(\.name))
  }
}
