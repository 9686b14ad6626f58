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

  /// A resource that a worker asks about.
  private struct Candidate {
    let owner: String
    let kind: String
    let uid: String

    init(_ resource: Resource) {
      owner = resource.metadata.owner
      kind = resource.kind
      uid = resource.metadata.uid
    }

    /// Throws if a field is missing, since a resource that cannot be looked up would count as deleted.
    init(_ json: JSON) throws(APIError) {
      guard let owner = json["owner"]?.stringValue, let kind = json["kind"]?.stringValue,
        let uid = json["uid"]?.stringValue
      else { throw APIError(.invalid, "a resource in the question lacks its owner, kind or uid") }
      self.owner = owner
      self.kind = kind
      self.uid = uid
    }

    var json: JSON { ["owner": .string(owner), "kind": .string(kind), "uid": .string(uid)] }
  }

  /// Asks the leader which of these resources were deleted, and returns their uids. It runs on a worker.
  static func among(_ resources: [Resource], over links: any Links) async throws -> Set<String> {
    let question = resources.map { Candidate($0).json }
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
      let asked = try await frames.list(countMax: resourcesMax).map { try Candidate($0) }
      var gone = Set(asked.map(\.uid)).subtracting(roster.discarded.value)
      // Resources are compared by uid, because a restore from the trash can change a name.
      for kind in gateway.kinds.placed {
        let ofKind = asked.filter { $0.kind == kind.kind }
        for owner in Set(ofKind.map(\.owner).map(ExactString.init)) {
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
