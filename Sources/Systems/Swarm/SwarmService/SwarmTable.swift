import Async
import Control
import Gateway
import Logging
import Model
import Store
import SwarmSchema
import Synchronization
import System

/// Keeps one ``LocalSwarm`` for each Swarm in the store.
///
/// In a cluster, a swarm's members run on the control plane that has founded or joined it, whoever leads: their logs
/// are there, and a second copy of a member would vote twice.
package actor SwarmTable {
  nonisolated let folder: String
  /// Counts what any swarm executes, and the starts and ends of swarms and members.
  package nonisolated let changes = Monitor(0)
  private let store: ResourceStore
  private let membership: Membership
  private nonisolated let table = Mutex<[String: LocalSwarm]>([:])
  private var revision: Int64 = -1
  /// The uids of the swarms whose members run on this node.
  private var hosted: Set<String> = []
  /// The uids of the swarms that were declared before this state folder recorded foundings.
  private var earlier: Set<String> = []
  private var node: Node? {
    didSet { sharedGateway.withLock { [node] in $0 = node?.gateway } }
  }
  /// A copy of the gateway of `node`, for callers outside the actor.
  private nonisolated let sharedGateway = Mutex<Gateway?>(nil)
  private var follower: Task<Void, Never>?

  init(folder: String, store: ResourceStore, membership: Membership) {
    self.folder = folder
    self.store = store
    self.membership = membership
  }

  nonisolated var gateway: Gateway? { sharedGateway.withLock { $0 } }

  /// Returns the swarms of an owner, or those of all owners for `nil`.
  package nonisolated func all(of owner: String? = nil) -> [LocalSwarm] {
    table.withLock { $0.values.filter { owner?.isExactly($0.key.owner) ?? true } }
  }

  /// Finds the swarms that are older than the recording of foundings, and on the first start writes that time to a
  /// file. Version 0.1.0 did not record that a swarm was founded, so all of its swarms count as founded.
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

  /// Returns the ``LocalSwarm`` of a resource, after it has started the swarm if necessary and waited for its recovery.
  /// It claims a swarm that has no control plane yet, and throws `unavailable` for one that runs on another.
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

  /// Finishes interrupted deletions, starts the swarms of this node, and follows the store until ``stop()`` is called.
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

  /// Places a swarm on this control plane unless it has a node already, and returns the resource with its placement.
  private func claim(_ swarm: Resource) async throws -> Resource {
    guard let name = membership.node else { return swarm }
    while true {
      let current = try await store.get(swarm.key)
      guard current.metadata.node == nil else { return current }
      let write = Write.place(
        current.key, uid: swarm.metadata.uid, expected: current.metadata.revision, node: name, status: current.status)
      do { _ = try await store.transaction([write]) } catch {
        guard case .conflict = error else { throw error }
      }
    }
  }

  /// Waits until this daemon becomes the leader, and claims the swarms that were declared while nobody led. A request
  /// for such a swarm claims it as well.
  private func claimWhenLeading() async {
    guard !membership.isLeader, await membership.leadership() else { return }
    for swarm in (try? await store.all(kind: V1.Swarm.kind)) ?? [] { _ = try? await claim(swarm) }
  }

  /// Stops following the store, stops all swarms, and cleans up after those that have been deleted.
  func stop() async {
    let last = node.take()
    follower?.cancel()
    await follower?.value
    for swarm in all() { await swarm.stop() }
    if let last { await finishDeletions(last) }
  }

  /// Brings the table in line with the store: it claims and starts new swarms, and stops deleted ones and removes their
  /// agents and files. Folders of swarms that the store does not know are left alone: it may have been restored from an
  /// older backup.
  func reconcile() async throws {
    var page = try await store.list(kind: V1.Swarm.kind)
    // A swarm that this daemon had before it became a control plane is its own, too.
    let claimable = page.items.filter { swarm in
      guard membership.node != nil, swarm.metadata.node == nil else { return false }
      let isFoundedByLeader = membership.isLeader && Typed<V1.Swarm>(expecting: swarm).spec.joined == nil
      return isFoundedByLeader || Files.exists("\(folder)/\(swarm.metadata.uid)")
    }
    for swarm in claimable { _ = try await claim(swarm) }
    if !claimable.isEmpty { page = try await store.list(kind: V1.Swarm.kind) }
    guard page.revision > revision else { return }
    let since = exchange(&revision, with: page.revision)
    let before = table.withLock { $0 }
    var current: [String: LocalSwarm] = [:]
    for resource in page.items.compactMap(Typed<V1.Swarm>.init) {
      let uid = resource.metadata.uid
      current[uid] =
        before[uid]
        ?? LocalSwarm(
          resource, folder: SwarmFolder(path: "\(folder)/\(uid)"), mayFound: !earlier.contains(uid), changes: changes)
      current[uid]?.update(resource)
    }
    table.withLock { [current] in $0 = current }
    changes.update { $0 += 1 }
    hosted = Set(page.items.filter(membership.hosts).map(\.metadata.uid))
    let gone = before.filter { current[$0.key] == nil }
    for swarm in gone.values { await swarm.stop() }
    if let node { await removeAgentsAndFiles(of: Set(gone.keys), deletedAfter: since, node) }
    await startHosted()
  }

  /// Removes the agents and files that deleted swarms have left behind. A swarm has no finalizer, so the daemon may end
  /// between its deletion and the removal of its files.
  private func finishDeletions(_ node: Node) async {
    guard let names = try? Files.names(in: folder), let stored = try? await store.all(kind: V1.Swarm.kind) else {
      return
    }
    await removeAgentsAndFiles(
      of: Set(names).subtracting(stored.map(\.metadata.uid) + ["trash"]), deletedAfter: 0, node)
  }

  /// Deletes the Agents of swarms, and moves their folders to the trash or else erases them. It does so only for swarms
  /// whose deletion the store has recorded.
  private func removeAgentsAndFiles(of uids: Set<String>, deletedAfter revision: Int64, _ node: Node) async {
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
