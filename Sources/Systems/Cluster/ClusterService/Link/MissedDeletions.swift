import Control
import Gateway
import JSON
import Model
import Store

/// Tells a reconnecting worker which of the resources that it no longer receives were deleted while it was
/// disconnected.
///
/// The data of those belongs in the worker's trash. The data of a resource that has moved, or was purged or discarded,
/// does not.
enum MissedDeletions {
  private static let purpose = "missed-deletions"
  private static let resourcesMax = 1_000_000

  /// Asks the leader which of these resources were deleted, and returns their uids. It runs on a worker.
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
      // An older leader cannot tell. Nothing is trashed then, since restoring the old copy of a moved resource could
      // replace the current one.
      return []
    }
  }

  /// Registers the leader's handler for that question.
  static func answer(over links: any Links, _ gateway: Gateway, _ roster: Roster) {
    links.handle(purpose) { peer, _, stream in
      guard case .worker(let node) = peer else { throw APIError(.forbidden, "only a worker can ask this") }
      let frames = Frames(stream)
      let asked = try await frames.list(countMax: resourcesMax)
      var gone = Set(asked.compactMap { $0["uid"]?.stringValue }).subtracting(roster.discarded.value)
      // Resources are compared by uid, because a restore from the trash can change a name.
      for kind in gateway.kinds.placed {
        let ofKind = asked.filter { $0["kind"]?.stringValue == kind.kind }
        for owner in Set(ofKind.compactMap { $0["owner"]?.stringValue }.map(ExactString.init)) {
          gone.subtract(try await gateway.store.all(kind: kind.kind, owner: owner.text).map(\.metadata.uid))
        }
      }
      if !gone.isEmpty {
        let removals = try await gateway.store.lastRemovals(of: gone)
        for (uid, last) in removals where last.metadata.skipsTrash || last.metadata.node != node {
          gone.remove(uid)
        }
      }
      try await frames.send(list: gone.map { ["uid": .string($0)] })
    }
  }
}
