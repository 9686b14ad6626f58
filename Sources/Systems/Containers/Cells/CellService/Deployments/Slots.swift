/// Which numbers and nodes the replicas of a deployment or a pod are to have.
struct Slots {
  var wanted: Int
  /// See ``EveryNode/present``.
  var nodes: [String?]?
  /// Each number stands for volumes, so exactly one replica has each.
  var areFixed: Bool
  /// Numbers that are used before the lowest ones, since they stand for host directories that are in use.
  var preferred: Set<Int>

  /// Whether it leaves without a replacement.
  func excludes(_ replica: Replica) -> Bool { areFixed && replica.number > wanted }

  /// False for one from before `everyNode` has changed.
  func fits(_ replica: Replica) -> Bool { nodes?.contains(replica.onlyNode) ?? (replica.onlyNode == nil) }

  /// The replicas that can be created, the most urgent first.
  ///
  /// - Parameter prefix: of their names, such as `web/v3-`.
  func next(beside new: [Replica], among all: [Replica], prefix: String) -> [(name: String, node: String?)] {
    let taken = Set(all.map(\.key.name))
    // A replica that takes the number of one that has left gets its addresses.
    let free = (1...wanted + all.count + 1).filter { number in !all.contains { $0.number == number } }
    /// Beside one of the same revision that it replaces, it needs another name.
    func name(_ number: Int) -> String? {
      let isReplacing = all.contains { $0.number == number && !$0.isDeleting }
      return ["\(prefix)\(number)", "\(prefix)b-\(number)"].prefix(isReplacing ? 2 : 1).first { !taken.contains($0) }
    }
    if let nodes {
      let lacking = nodes.filter { node in !new.contains { $0.onlyNode == node } }
      let empty = lacking.filter { node in !all.contains { $0.onlyNode == node } }
      let renewed = all.filter { !$0.isDeleting && lacking.contains($0.onlyNode) }.map { ($0.number, $0.onlyNode) }
      var seen: Set<String?> = []
      return (zip(free, empty) + renewed).compactMap { number, node in
        seen.insert(node).inserted ? name(number).map { ($0, node) } : nil
      }
    }
    let numbers: [Int] = preferred.sorted() + (1...wanted + all.count + 1).filter { !preferred.contains($0) }
    let vacant: [Int] = numbers.prefix(wanted).filter { number in !all.contains { $0.number == number } }
    let others = numbers.filter { number in !vacant.contains(number) && !new.contains { $0.number == number } }
    return (vacant + (areFixed ? [] : others)).compactMap(name).map { ($0, nil) }
  }
}

/// The nodes that suit a deployment or a pod with `everyNode`. A single host has no name.
struct EveryNode: Equatable {
  var present: [String?]
  /// They take no work now, and keep the replica that they have, so that a rollout does not wait for them.
  var absent: [String?] = []
  /// For each of those, such as `w1 (low on memory)`.
  var obstacles: [String] = []

  var notice: String? {
    obstacles.isEmpty ? nil : "no replica is started or updated on " + obstacles.joined(separator: ", ")
  }
}
