import ClusterAPI
import ClusterSchema
import Gateway
import JSON
import Model
import Store
import System

/// A single machine becomes a control plane, or one that is alone becomes a single machine again. Its work keeps running.
enum Adoption {
  /// Gives a control plane its Node and, if it is the first, all that is stored.
  static func register(_ name: String, _ facts: V1.Node.Status, _ kinds: KindRegistry, _ context: ServiceContext)
    async throws
  {
    let (store, nodes) = (context.store, try await joinedNodes(context.store))
    // The Node comes last, so that a start that is interrupted here is repeated.
    if nodes.isEmpty { try await place(on: name, kinds, store) }
    let role = nodes.first { $0.metadata.name == name }?.status.role
    if let role, role != .leader, role != .follower {
      throw APIError.invalid("cluster.name", "is \"\(name)\", which is a node of the role \(role)")
    }
    var facts = facts
    if role != nil { facts.role = nil }
    if try await store.find(NodeRecord.key(name)) == nil {
      try await store.create(NodeRecord.new(name, status: facts.json))
    } else if store.shared?.isDown != true {
      // The leader has these from its session, too, so an etcd that is full or down must not keep it from starting.
      do { try await store.report(facts, ofNode: name) } catch {
        switch error {
        case .storageFull, .unavailable: break
        default: throw error
        }
      }
    }
  }

  /// Without the section `cluster` the control loop takes every resource, also those that run on other machines.
  static func undo(_ saved: SavedNode?, _ kinds: KindRegistry, _ context: ServiceContext) async throws {
    let (store, nodes) = (context.store, try await joinedNodes(context.store))
    let others = nodes.map(\.metadata.name).filter { $0 != saved?.name }
    guard others.isEmpty else {
      throw APIError(
        .invalid,
        "the store belongs to a cluster, with the nodes \(others.prefix(5).joined(separator: ", ")); start with the "
          + "section `cluster` or with --cluster-listen, and remove them first to be a standalone node again")
    }
    guard saved != nil else { return }
    let all = try await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner)
    try await store.writeEach(all.map { .discard($0.key, uid: $0.metadata.uid) })
    try await place(on: nil, kinds, store)
    try await SavedNode.remove(in: context.folders.state)
  }

  /// Work in etcd that is on no node is that of the machine which has migrated it. That one would delete it, with its
  /// data, if another had taken it first.
  static func requireOwnWork(_ context: ServiceContext) async throws {
    let kinds = KindRegistry(context.services.flatMap { type(of: $0).kinds.map(\.definition) })
    guard context.store.isShared, try await joinedNodes(context.store).isEmpty,
      try !Files.names(in: context.folders.state).contains(where: { $0.hasPrefix("store.migrated-") })
    else { return }
    for kind in kinds.placed where try await !context.store.list(kind: kind.kind, limit: 1).items.isEmpty {
      throw APIError(
        .failedPrecondition,
        "etcd has the workloads of a standalone node; first start the daemon on which `aetherd migrate` has run, "
          + "while its state still has the folder store.migrated-…")
    }
  }

  private static func joinedNodes(_ store: ResourceStore) async throws -> [Typed<V1.Node>] {
    try await store.all(V1.Node.self, owner: NodeRecord.owner).filter { $0.status.role != nil }
  }

  private static func place(on node: String?, _ kinds: KindRegistry, _ store: ResourceStore) async throws {
    for kind in kinds.placed {
      let writes = try await store.all(kind: kind.kind).filter { $0.metadata.node != node }.map {
        Write.place($0.key, uid: $0.metadata.uid, node: node, status: $0.status)
      }
      // One that is left out would be stopped.
      for (_, error) in try await store.writeEach(writes) {
        guard case .notFound = error else { throw error }
      }
    }
  }
}
