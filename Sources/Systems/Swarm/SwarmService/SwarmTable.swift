import Async
import Control
import Gateway
import Logging
import Model
import Store
import SwarmSchema
import Synchronization
import System

/// One ``LocalSwarm`` for each Swarm in the store.
///
/// In a cluster, its members run on the control plane that has founded or joined it, whoever leads: their logs are there,
/// and a second copy of a member would vote twice.
package actor SwarmTable {
  nonisolated let folder: String
  /// Counts what any swarm executes, and the starts and ends of swarms and members.
  package nonisolated let changes = Monitor(0)
  private let store: ResourceStore
  private let membership: Membership
  private nonisolated let table = Mutex<[String: LocalSwarm]>([:])
  private var revision: Int64 = -1
  /// The uids of those whose members are here.
  private var hosted: Set<String> = []
  /// The uids of those that were declared before this state folder recorded foundings.
  private var earlier: Set<String> = []
  private var node: Node? {
    didSet { served.withLock { [node] in $0 = node?.gateway } }
  }
  private nonisolated let served = Mutex<Gateway?>(nil)
  private var follower: Task<Void, Never>?

  init(folder: String, store: ResourceStore, membership: Membership) {
    (self.folder, self.store, self.membership) = (folder, store, membership)
  }

  nonisolated var gateway: Gateway? { served.withLock { $0 } }

  /// - Parameter owner: `nil`: of all owners.
  package nonisolated func all(of owner: String? = nil) -> [LocalSwarm] {
    table.withLock { $0.values.filter { owner?.isExactly($0.key.owner) ?? true } }
  }

  /// Version 0.1.0 did not record that a swarm was founded, so all of its swarms count as founded.
  func noteEarlierSwarms() async throws {
    let path = folder + ".since"
    let since = (try? Files.text(path)).flatMap(Timestamp.init)
    // On a full disk the next start writes it.
    if since == nil {
      try? Files.replace(path, with: Array(Timestamp.now().description.utf8), mode: 0o600, durable: false)
    }
    let swarms = try await store.all(kind: V1.Swarm.kind).filter { swarm in
      since.map { swarm.metadata.createdAt < $0 } ?? true
    }
    earlier = Set(swarms.map(\.metadata.uid))
  }

  package func running(_ resource: Resource) async throws -> LocalSwarm {
    if !hosted.contains(resource.metadata.uid) {
      let placed = try await claim(resource)
      guard membership.hosts(placed) else {
        throw APIError(
          .unavailable,
          "the members of swarm \(resource.metadata.name) run on control plane \(placed.metadata.node ?? ""), which cannot be reached"
        )
      }
      try await reconcile()
    }
    guard let swarm = table.withLock({ $0[resource.metadata.uid] }) else { throw StoreError.notFound(resource.key) }
    swarm.update(Typed(expecting: resource))
    if let node { await swarm.start(node) }
    await swarm.waitUntilRecovered()
    return swarm
  }

  func start(_ node: Node) async {
    await finishDeletions(node)
    self.node = node
    await startHosted()
    follower = Task {
      async let claiming: Void = claimWhenLeading()
      await store.follow(ChangeFilter(kind: V1.Swarm.kind), logger: Logger("swarm")) {
        try await reconcile()
      } take: { _ in
        try await reconcile()
      }
      await claiming
    }
  }

  private func startHosted() async {
    for (uid, swarm) in table.withLock({ $0 }) where hosted.contains(uid) { if let node { await swarm.start(node) } }
  }

  /// Makes a swarm this control plane's, unless it is another's.
  private func claim(_ swarm: Resource) async throws -> Resource {
    guard let name = membership.node else { return swarm }
    while true {
      let now = try await store.get(swarm.key)
      guard now.metadata.node == nil else { return now }
      let write = Write.place(
        now.key, uid: swarm.metadata.uid, expected: now.metadata.revision, node: name, status: now.status)
      do { _ = try await store.transaction([write]) } catch {
        guard case .conflict = error else { throw error }
      }
    }
  }

  /// Those that were declared while nobody led. A request for one claims it as well.
  private func claimWhenLeading() async {
    guard !membership.isLeader, await membership.leadership() else { return }
    for swarm in (try? await store.all(kind: V1.Swarm.kind)) ?? [] { _ = try? await claim(swarm) }
  }

  func stop() async {
    let last = node.take()
    follower?.cancel()
    await follower?.value
    for swarm in all() { await swarm.stop() }
    if let last { await finishDeletions(last) }
  }

  /// Folders of swarms that the store does not know are left alone: it may have been restored from an older backup.
  func reconcile() async throws {
    var page = try await store.list(kind: V1.Swarm.kind)
    // One that this daemon had before it became a control plane is its own, too.
    let free = page.items.filter {
      membership.node != nil && $0.metadata.node == nil
        && (membership.isLeader && Typed<V1.Swarm>(expecting: $0).spec.joined == nil || Files.exists("\(folder)/\($0.metadata.uid)"))
    }
    for swarm in free { _ = try await claim(swarm) }
    if !free.isEmpty { page = try await store.list(kind: V1.Swarm.kind) }
    guard page.revision > revision else { return }
    let since = exchange(&revision, with: page.revision)
    let before = table.withLock { $0 }
    var now: [String: LocalSwarm] = [:]
    for resource in page.items.compactMap(Typed<V1.Swarm>.init) {
      let uid = resource.metadata.uid
      now[uid] =
        before[uid]
        ?? LocalSwarm(
          resource, folder: SwarmFolder(path: "\(folder)/\(uid)"), mayFound: !earlier.contains(uid), changes: changes)
      now[uid]?.update(resource)
    }
    table.withLock { [now] in $0 = now }
    changes.update { $0 += 1 }
    hosted = Set(page.items.filter(membership.hosts).map(\.metadata.uid))
    let gone = before.filter { now[$0.key] == nil }
    for swarm in gone.values { await swarm.stop() }
    if let node { await removeFiles(of: Set(gone.keys), deletedAfter: since, node) }
    await startHosted()
  }

  /// A swarm has no finalizer, so the daemon may end between its deletion and the removal of its files.
  private func finishDeletions(_ node: Node) async {
    guard let names = try? Files.names(in: folder), let stored = try? await store.all(kind: V1.Swarm.kind) else {
      return
    }
    await removeFiles(of: Set(names).subtracting(stored.map(\.metadata.uid) + ["trash"]), deletedAfter: 0, node)
  }

  /// Only of those whose deletion the store has recorded.
  private func removeFiles(of uids: Set<String>, deletedAfter revision: Int64, _ node: Node) async {
    guard !uids.isEmpty else { return }
    do {
      for (uid, deleted) in try await store.lastRemovals(of: uids, since: revision) {
        for agent in try await store.agents(ofSwarm: uid, owner: deleted.metadata.owner) where !agent.isDeleting {
          _ = try await store.delete(agent.key, uid: agent.metadata.uid)
        }
        guard try await node.gateway.service((any DataTrash).self)?.take(deleted) != true else { continue }
        try Files.removeTree("\(folder)/\(uid)")
      }
    } catch {
      if !Task.isCancelled { Logger("swarm").warning("the files of a deleted swarm are kept", ["error": .init(error)]) }
    }
  }
}
