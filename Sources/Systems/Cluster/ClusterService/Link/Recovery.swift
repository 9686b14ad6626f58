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
    /// The other nodes that have data under its name, or may have.
    var rivals: [String]
    var isKept: Bool

    var json: JSON {
      let isSame = stored?.metadata.uid == resource.metadata.uid
      return JSON.null.with([
        "owner": .string(resource.metadata.owner), "kind": .string(resource.kind),
        "name": .string(resource.metadata.name), "node": resource.metadata.node.map(JSON.string),
        "change": stored == nil ? "created" : isSame ? "moved" : "replaced", "rivals": JSON(words: rivals),
        "kept": .bool(isKept),
      ])
    }

    fileprivate var writes: [Write] {
      let (key, metadata) = (resource.key, resource.metadata)
      guard let stored else { return [.mirror(resource)] }
      return stored.metadata.uid == metadata.uid
        ? [.place(key, uid: metadata.uid, node: metadata.node, status: resource.status)]
        : [.discard(key, uid: stored.metadata.uid), .mirror(resource)]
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
  ///
  /// - Parameter preferred: whose copy is kept where several nodes have one; the first of them that has.
  func recover(preferring preferred: [String], discards: Bool, isDryRun: Bool) async throws -> (
    nodes: [String], strays: [Stray]
  ) {
    let waiting = roster.sessions.filter(\.awaitsRecovery).sorted { $0.name < $1.name }
    let nodes = try await gateway.store.all(kind: NodeRecord.kind, owner: NodeRecord.owner).map(\.metadata.name)
    if let unknown = preferred.first(where: { !nodes.contains($0) }) {
      throw APIError.invalid("prefer", "has \"\(unknown.prefix(80))\"", accepted: "names of nodes")
    }
    let others = Set(nodes).subtracting(waiting.map(\.name))
    var (copies, strays) = ([ResourceKey: [Resource]](), [Stray]())
    for session in waiting {
      for resource in try await inventory(of: session) { copies[resource.key, default: []].append(resource) }
    }
    for key in Selection.outerFirst(copies.keys.sorted()) {
      let (stored, found) = (try await gateway.store.find(key), copies[key] ?? [])
      let holders =
        found.compactMap(\.metadata.node) + [stored?.metadata.node].compactMap(\.self).filter(others.contains)
      let winner = holders.count == 1 ? holders[0] : preferred.first(where: holders.contains)
      guard winner != nil || discards || isDryRun else {
        throw APIError(
          .failedPrecondition,
          "\(key.kind.lowercased()) \(key.name) of \(key.owner) is on the nodes \(holders.joined(separator: " and ")); "
            + "say with --prefer NODE whose copy is kept, since the others are deleted. --dry-run lists all such cases")
      }
      for copy in found where copy.metadata.uid != stored?.metadata.uid || copy.metadata.node != stored?.metadata.node {
        let node = copy.metadata.node
        strays.append(
          Stray(
            resource: copy, stored: stored, rivals: holders.filter { $0 != node }, isKept: !discards && winner == node))
      }
    }
    if !isDryRun {
      if let refused = try await gateway.store.writeEach(strays.filter(\.isKept).flatMap(\.writes)).first {
        throw refused.error
      }
      // A copy that is given up can have the uid of the one that stays.
      let staying = strays.compactMap { ($0.isKept ? $0.resource : $0.stored)?.metadata.uid }
      roster.discarded.update { $0.formUnion(Set(strays.map(\.resource.metadata.uid)).subtracting(staying)) }
      for session in waiting {
        try await gateway.store.report(.init(epoch: session.hello.epoch), ofNode: session.name)
        session.end(APIError(.unavailable, "the node has been recovered"))
      }
    }
    return (waiting.map(\.name), strays)
  }

  private func inventory(of session: NodeSession) async throws -> [Resource] {
    let documents = try await links.open(Self.purpose, [:], to: session.peer) {
      try await Frames($0).list(countMax: Self.resourcesMax)
    }
    return try documents.compactMap { document in
      var resource = try Resource(json: document)
      guard let kind = gateway.kinds.named(resource.kind), kind.needs(of: resource).keepsData, !resource.isDeleting
      else { return nil }
      try kind.check(resource, previous: resource)
      (resource.metadata.node, resource.metadata.finalizers) = (session.name, kind.finalizers)
      return resource
    }
  }
}
