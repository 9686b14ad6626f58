import Linux
import System

/// Gives new cells their id maps, and remembers which owner the large share of ``UserRanges`` is for.
struct UserAssignment {
  private let ranges = UserRanges.ofMachine()
  private let file: String
  private var preferred: String?

  /// - Parameter preferred: nil: the first owner that has run a workload on this node.
  init(preferred: String?, _ directories: NodeDirectories) {
    file = directories.state + "/first-owner"
    self.preferred = preferred ?? (try? Files.text(file)).flatMap { $0.isEmpty ? nil : $0 }
  }

  /// Fills in the maps of a cell with a user namespace, unless it has them from its pod or its kubelet.
  mutating func assign(to cell: inout CellConfiguration, among others: some Sequence<Cell>) throws(NodeError) {
    let missing = cell.neededUsers.filter { cell.userMap.outside($0) == nil }
    guard cell.userMap.isEmpty || !missing.isEmpty else { return }
    if preferred == nil, !cell.owner.isEmpty {
      preferred = cell.owner
      // Without the file, the owner whose cell starts first after a restart takes this place.
      try? Files.replace(file, with: Array("\(cell.owner)\n".utf8), mode: 0o600, durable: false)
    }
    let isPreferred = cell.owner == preferred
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

  private static func taken(by cells: some Sequence<Cell>, until owner: String, isPreferred: Bool) -> [UInt32: String] {
    var taken: [UInt32: String] = [:]
    for cell in cells {
      let firsts = cell.configuration.userMap.prefix(2).map(\.outside)
      for first in firsts where taken[first] == nil { taken[first] = cell.configuration.owner }
      // The owner keeps these, whatever the others have.
      if firsts.count == 2, firsts.allSatisfy({ taken[$0] == owner }),
        !isPreferred || firsts[1] == UserRanges.Share.large.first
      {
        break
      }
    }
    return taken
  }
}

extension [IDMapping] {
  /// The id of the node for one of the cell; nil: the cell does not have it.
  public func outside(_ id: UInt32) -> UInt32? {
    first { id >= $0.inside && id - $0.inside < $0.count }.map { $0.outside + (id - $0.inside) }
  }

  /// The ids inside, such as `0 to 1114111, 321851968`.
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
