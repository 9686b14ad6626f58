import ClusterAPI
import Gateway
import JSON
import Model
import NodeProtocol
import Store

/// After a restore the store knows less than its workers, and would make them delete the data that it does not place there.
///
/// So the leader counts, in a Node's `status.epoch`, the times that it has changed which data that worker has, and the
/// worker remembers the count. One that is ahead gets no list until an administrator has decided about its data.
struct Recovery: Sendable {
  static let advice = "it knows of changes that the store lacks, as after a restore; run `aether node recover`"
  private static let purpose = "inventory"
  private static let resourcesMax = 1_000_000

  /// A resource with data that a worker has, and that the store does not place there.
  struct Stray: Sendable {
    var resource: Resource
    /// What the store has under its name.
    var stored: Resource?

    var json: JSON {
      let isSame = stored?.metadata.uid == resource.metadata.uid
      return JSON.null.with([
        "owner": .string(resource.metadata.owner), "kind": .string(resource.kind),
        "name": .string(resource.metadata.name), "node": resource.metadata.node.map(JSON.string),
        "change": stored == nil ? "created" : isSame ? "moved" : "replaced",
      ])
    }

    fileprivate func writes() throws(APIError) -> [Write] {
      let (key, metadata) = (resource.key, resource.metadata)
      guard let stored else { return [.mirror(resource)] }
      if stored.metadata.uid == metadata.uid {
        return [.place(key, uid: metadata.uid, node: metadata.node, status: resource.status)]
      }
      guard stored.metadata.createdAt < metadata.createdAt else {
        throw APIError(
          .failedPrecondition,
          "\(key.kind.lowercased()) \(key.name) of \(key.owner) has been declared anew, and node \(metadata.node ?? "") "
            + "has the earlier one; delete the new one first, or give up the workers' data with --discard")
      }
      return [.discard(key, uid: stored.metadata.uid), .mirror(resource)]
    }
  }

  let gateway: Gateway
  let roster: Roster
  let links: any Links

  /// On a worker.
  static func answer(over links: any Links, _ gateway: Gateway) {
    links.handle(purpose) { _, _, stream in
      var own: [JSON] = []
      for kind in gateway.kinds.placed {
        own += try await gateway.store.all(kind: kind.kind).filter { kind.needs(of: $0).keepsData }.map(\.json)
      }
      try await Frames(stream).send(list: own)
    }
  }

  /// For all waiting workers at once: the source of a move would start its work anew before the target has claimed it.
  /// If it is interrupted, they go on waiting.
  func recover(discards: Bool, isDryRun: Bool) async throws -> (nodes: [String], strays: [Stray]) {
    let waiting = roster.sessions.filter(\.awaitsRecovery).sorted { $0.name < $1.name }
    var byKey: [ResourceKey: Stray] = [:]
    for session in waiting {
      for stray in try await strays(on: session) {
        let rival = byKey[stray.resource.key]?.resource.metadata.createdAt
        if rival ?? stray.resource.metadata.createdAt <= stray.resource.metadata.createdAt {
          byKey[stray.resource.key] = stray
        }
      }
    }
    let strays = Selection.outerFirst(byKey.keys.sorted()).compactMap { byKey[$0] }
    let writes = discards ? [] : try strays.flatMap { try $0.writes() }
    if !isDryRun {
      if let refused = try await gateway.store.writeEach(writes).first { throw refused.error }
      for session in waiting {
        try await gateway.store.report(["epoch": .integer(session.hello.epoch)], ofNode: session.name)
        session.end(APIError(.unavailable, "the node has been recovered"))
      }
    }
    return (waiting.map(\.name), strays)
  }

  private func strays(on session: NodeSession) async throws -> [Stray] {
    let documents = try await links.open(Self.purpose, [:], to: session.peer) {
      try await Frames($0).list(countMax: Self.resourcesMax)
    }
    var strays: [Stray] = []
    for document in documents {
      var resource = try Resource(json: document)
      guard let kind = gateway.kinds.named(resource.kind), kind.needs(of: resource).keepsData, !resource.isDeleting
      else { continue }
      let stored = try await gateway.store.find(resource.key)
      if stored?.metadata.uid == resource.metadata.uid, stored?.metadata.node == session.name { continue }
      try kind.check(resource, previous: resource)
      (resource.metadata.node, resource.metadata.finalizers) = (session.name, kind.finalizers)
      strays.append(Stray(resource: resource, stored: stored))
    }
    return strays
  }
}
