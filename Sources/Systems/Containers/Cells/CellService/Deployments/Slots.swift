/// Assigns numbers and nodes to the replicas of a deployment or pod.
struct Slots {
  /// The desired number of replicas.
  var wanted: Int
  /// The nodes that each get one replica (``EveryNode/present``), or `nil` without `everyNode`.
  var nodes: [String?]?
  /// Whether each number stands for a set of volumes, so that exactly one replica must have it.
  var areFixed: Bool
  /// The numbers that are used before the lowest ones, since they stand for host directories that are in use.
  var preferred: Set<Int>

  /// Returns whether a replica is removed without a replacement.
  func excludes(_ replica: Replica) -> Bool { areFixed && replica.number > wanted }

  /// Returns whether a replica is tied to a node as `everyNode` requires. One from before `everyNode` changed is not.
  func fits(_ replica: Replica) -> Bool { nodes?.contains(replica.onlyNode) ?? (replica.onlyNode == nil) }

  /// Returns the replicas that can be created, the most urgent first.
  ///
  /// - Parameters:
  ///   - new: The replicas that are up to date.
  ///   - all: All existing replicas.
  ///   - prefix: The start of the new names, such as `web/v3-`.
  func next(beside new: [Replica], among all: [Replica], prefix: String) -> [(name: String, node: String?)] {
    let taken = Set(all.map(\.key.name))
    // A replica that takes the number of one that has left gets its addresses.
    let free = (1...wanted + all.count + 1).filter { number in !all.contains { $0.number == number } }
    /// Returns an unused name. A replica that replaces one of the same revision needs the alternative name with `b-`.
    func name(_ number: Int) -> String? {
      let isReplacing = all.contains { $0.number == number && !$0.isDeleting }
      return ["\(prefix)\(number)", "\(prefix)b-\(number)"].prefix(isReplacing ? 2 : 1).first { !taken.contains($0) }
    }
    if let nodes {
      let nodesWithoutNewReplica = nodes.filter { node in !new.contains { $0.onlyNode == node } }
      let nodesWithoutReplica = nodesWithoutNewReplica.filter { node in !all.contains { $0.onlyNode == node } }
      let replacements = all.filter { !$0.isDeleting && nodesWithoutNewReplica.contains($0.onlyNode) }.map {
        ($0.number, $0.onlyNode)
      }
      var seen: Set<String?> = []
      return (zip(free, nodesWithoutReplica) + replacements).compactMap { number, node in
        seen.insert(node).inserted ? name(number).map { ($0, node) } : nil
      }
    }
    let numbers: [Int] = preferred.sorted() + (1...wanted + all.count + 1).filter { !preferred.contains($0) }
    let vacant: [Int] = numbers.prefix(wanted).filter { number in !all.contains { $0.number == number } }
    let others = numbers.filter { number in !vacant.contains(number) && !new.contains { $0.number == number } }
    return (vacant + (areFixed ? [] : others)).compactMap(name).map { ($0, nil) }
  }
}

/// The nodes that are eligible for a deployment or pod with `everyNode`. A host outside a cluster has the name `nil`.
struct EveryNode: Equatable {
  /// The eligible nodes that accept workloads.
  var present: [String?]
  /// The eligible nodes that accept no workloads now. They keep their replica, and a rollout does not wait for them.
  var absent: [String?] = []
  /// The name of each absent node with the reason, such as `w1 (low on memory)`.
  var obstacles: [String] = []

  var notice: String? {
    obstacles.isEmpty ? nil : "no replica is started or updated on " + obstacles.joined(separator: ", ")
  }
}
