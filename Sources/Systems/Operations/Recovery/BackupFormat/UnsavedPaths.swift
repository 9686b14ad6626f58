import Archive
import Glibc

/// The paths of one folder that a backup had to leave out. Only the first few are remembered by name.
public struct UnsavedPaths: Sendable {
  private static let namesMax = 5
  private static let nameLengthMax = 120

  private var named: [String] = []
  private var count = 0
  /// Whether a path could not be read. Earlier backups may have such a path, unlike one that is too long.
  public private(set) var hasReadErrors = false

  public init() {}

  public mutating func add(_ path: TreePath, errno number: Int32) {
    count += 1
    if number != ENAMETOOLONG { hasReadErrors = true }
    guard named.count < Self.namesMax else { return }
    let name = path.description
    let shownName = name.count > Self.nameLengthMax ? name.prefix(Self.nameLengthMax) + "…" : name
    let reason = number == ENAMETOOLONG ? "the path is too long or too deep" : String(cString: strerror(number))
    named.append("\(shownName) (\(reason))")
  }

  /// The paths with their reasons, and the number of further ones.
  public var descriptions: [String] { named + (count > named.count ? ["\(count - named.count) more"] : []) }
}
