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

/// An `http` or `https` URL without its user and password.
public struct WebAddress: Sendable {
  /// Scheme, host and port, in lower case and without a default port.
  public let origin: String
  private let path: String
  private var parameters: [String]
  private let fragment: String

  public init?(_ text: String) {
    func string(_ bytes: some Collection<UInt8>) -> String { String(decoding: bytes, as: UTF8.self) }
    let bytes = Array(text.utf8)
    let scheme = string(bytes.prefix { $0 != UInt8(ascii: ":") }).lowercased()
    guard let port = ["http": ":80", "https": ":443"][scheme], bytes.dropFirst(scheme.count).starts(with: "://".utf8),
      bytes.allSatisfy({ $0 > 32 && $0 != 127 && $0 != UInt8(ascii: "\\") })
    else { return nil }
    let authority = bytes.dropFirst(scheme.count + 3).prefix { !"/?#".utf8.contains($0) }
    let host = string(authority[(authority.lastIndex(of: UInt8(ascii: "@")).map { $0 + 1 } ?? authority.startIndex)...])
    guard !host.isEmpty else { return nil }
    let target = bytes[authority.endIndex...].prefix { $0 != UInt8(ascii: "#") }
    let path = target.prefix { $0 != UInt8(ascii: "?") }
    origin = "\(scheme)://\(host.dropLast(host.hasSuffix(port) ? port.count : 0).lowercased())"
    (self.path, fragment) = (string(path), string(bytes[target.endIndex...]))
    parameters = target[path.endIndex...].dropFirst().split(separator: UInt8(ascii: "&")).map(string)
  }

  /// Where a redirect from this address leads.
  public func resolve(_ location: String) -> String {
    if location.first(where: ":/?#".contains) == ":" { return location }
    if location.hasPrefix("//") { return origin.prefix { $0 != "/" } + location }
    let folder = path[..<(path.lastIndex(of: "/") ?? path.endIndex)] + "/"
    return origin + (location.hasPrefix("/") ? "" : location.hasPrefix("?") ? path : String(folder)) + location
  }

  public var text: String {
    origin + path + (parameters.isEmpty ? "" : "?" + parameters.joined(separator: "&")) + fragment
  }

  /// A feed may repeat the key with which it was requested in its links.
  func removingParameters(of source: WebAddress) -> WebAddress {
    var address = self
    address.parameters.removeAll(where: source.parameters.contains)
    return address
  }
}
