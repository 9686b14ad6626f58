import Control
import Gateway
import JSON
import Model
import Store

/// Tells a returning worker which of the resources that it is no longer sent were deleted while it was away.
///
/// Their data belongs in its trash. That of a resource that has moved, or was purged or discarded, does not.
enum MissedDeletions {
  private static let purpose = "missed-deletions"
  private static let resourcesMax = 1_000_000

  /// On a worker.
  ///
  /// - Returns: the uids of those that were deleted.
  static func among(_ resources: [Resource], over links: any Links) async throws -> Set<String> {
    let question: [JSON] = resources.map {
      ["owner": .string($0.metadata.owner), "kind": .string($0.kind), "uid": .string($0.metadata.uid)]
    }
    do {
      return try await links.open(purpose, [:], to: .leader) { stream in
        let frames = Frames(stream)
        try await frames.send(list: question)
        return Set(try await frames.list(countMax: question.count).compactMap { $0["uid"]?.stringValue })
      }
    } catch let error as APIError where error.code == .unimplemented {
      // An older leader cannot tell. In the trash, the old copy of what has moved could later replace the current one.
      return []
    }
  }

  /// On the leader.
  static func answer(over links: any Links, _ gateway: Gateway, _ roster: Roster) {
    links.handle(purpose) { peer, _, stream in
      guard case .worker(let node) = peer else { throw APIError(.forbidden, "only a worker can ask this") }
      let frames = Frames(stream)
      let asked = try await frames.list(countMax: resourcesMax)
      var gone = Set(asked.compactMap { $0["uid"]?.stringValue }).subtracting(roster.discarded.value)
      // Not by name: a restore from the trash can give a resource another one.
      for kind in gateway.kinds.placed {
        let ofKind = asked.filter { $0["kind"]?.stringValue == kind.kind }
        for owner in Set(ofKind.compactMap { $0["owner"]?.stringValue }.map(ExactString.init)) {
          gone.subtract(try await gateway.store.all(kind: kind.kind, owner: owner.text).map(\.metadata.uid))
        }
      }
      for (uid, last) in gone.isEmpty ? [:] : try await gateway.store.lastRemovals(of: gone)
      where last.metadata.skipsTrash || last.metadata.node != node {
        gone.remove(uid)
      }
      try await frames.send(list: gone.map { ["uid": .string($0)] })
    }
  }
}
