import Linux
import System

/// Assigns ID maps to new cells, and remembers which owner gets the large share of ``UserRanges``.
struct UserAssignment {
  private let ranges = UserRanges.ofMachine()
  private let file: String
  private var preferredOwner: String?

  /// - Parameter preferred: The owner who gets the large share. If it is `nil`, that is the first owner who has run a
  ///   workload on this node.
  init(preferred: String?, _ directories: NodeDirectories) {
    file = directories.state + "/first-owner"
    preferredOwner = preferred ?? (try? Files.text(file)).flatMap { $0.isEmpty ? nil : $0 }
  }

  /// Fills in the ID maps of a cell with a user namespace, unless it already has them from its pod or the kubelet.
  mutating func assign(to cell: inout CellConfiguration, among others: some Sequence<Cell>) throws(NodeError) {
    let missing = cell.neededUsers.filter { cell.userMap.outside($0) == nil }
    guard cell.userMap.isEmpty || !missing.isEmpty else { return }
    if preferredOwner == nil, !cell.owner.isEmpty {
      preferredOwner = cell.owner
      // If the file cannot be written, the owner whose cell starts first after a restart becomes the preferred one.
      try? Files.replace(file, with: Array("\(cell.owner)\n".utf8), mode: 0o600, durable: false)
    }
    let isPreferred = cell.owner == preferredOwner
    let taken = Self.taken(by: others, until: cell.owner, isPreferred: isPreferred)
    guard let map = ranges.map(of: cell.owner, isPreferred: isPreferred, naming: cell.neededUsers, taken: taken) else {
      throw .unavailable(feature: "namespaces.user", reason: "all \(UserRanges.count) ranges of user ids are in use")
    }
    if !cell.userMap.isEmpty {
      // The pod was created before this image was known, and a map cannot be extended.
      guard missing.contains(where: { map.outside($0) != nil }) else { return }
      cell.podNamespaces.remove(.user)
    }
    cell.userMap = map
    cell.groupMap = map
  }

  /// Returns the owners of the ID ranges that cells use, by the first ID of each range. The search stops once the
  /// ranges of `owner` are found.
  private static func taken(by cells: some Sequence<Cell>, until owner: String, isPreferred: Bool) -> [UInt32: String] {
    var taken: [UInt32: String] = [:]
    for cell in cells {
      let rangeStarts = cell.configuration.userMap.prefix(2).map(\.outside)
      for first in rangeStarts where taken[first] == nil { taken[first] = cell.configuration.owner }
      // The owner keeps these ranges, so those of the remaining cells do not matter.
      if rangeStarts.count == 2, rangeStarts.allSatisfy({ taken[$0] == owner }),
        !isPreferred || rangeStarts[1] == UserRanges.Share.large.first
      {
        break
      }
    }
    return taken
  }
}

extension [IDMapping] {
  /// Returns the node's ID for an ID inside the cell, or `nil` if that is not mapped.
  public func outside(_ id: UInt32) -> UInt32? {
    first { id >= $0.inside && id - $0.inside < $0.count }.map { $0.outside + (id - $0.inside) }
  }

  /// The mapped IDs inside the cell as text, such as `0 to 1114111, 321851968`.
  var insideText: String {
    var ranges: [ClosedRange<UInt64>] = []
    for line in sorted(by: { $0.inside < $1.inside }) where line.count > 0 {
      var first = UInt64(line.inside)
      if let last = ranges.last, last.upperBound + 1 == first { first = ranges.removeLast().lowerBound }
      ranges.append(first...UInt64(line.inside) + UInt64(line.count) - 1)
    }
    let texts = ranges.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound) to \($0.upperBound)" }
    return texts.prefix(5).joined(separator: ", ") + (texts.count > 5 ? ", ..." : "")
  }
}
