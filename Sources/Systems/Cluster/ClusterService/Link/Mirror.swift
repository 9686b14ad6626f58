import Async
import JSON
import Logging
import Model
import NodeProtocol
import Store

/// A worker's side of one session: writes what the leader sends into its store, and reports what its control loop
/// writes there.
final class Mirror: Sendable {
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let content: Content
  private let start: Int64
  /// What the full list has had so far; `nil` after its end.
  private let listed = Monitor<Set<ResourceKey>?>([])
  /// What is to be reported, however often it has changed; with the uid of what is gone.
  private let unreported = Monitor<[ResourceKey: String?]>([:])
  private let lacksRoom = Monitor(false)
  private let logger = Logger("cluster")

  init(_ store: ResourceStore, _ kinds: KindRegistry, _ content: Content) {
    (self.store, self.kinds, self.content, start) = (store, kinds, content, store.revision)
  }

  // MARK: Down

  func apply(_ changes: Link.Changes) async throws {
    var writes: [Write] = []
    let removed = changes.removed.map(ResourceKey.init)
    for key in removed {
      if let local = try await store.find(key) { writes.append(.discard(key, uid: local.metadata.uid)) }
    }
    let gone = Set(removed)
    var differing: [ResourceKey] = []
    for sent in changes.resources {
      let key = ResourceKey(sent.key)
      // A newer leader may know further kinds.
      guard let kind = kinds.named(key.kind), kind.isMirrored else { continue }
      var local = gone.contains(key) ? nil : try await store.find(key)
      if let earlier = local, earlier.metadata.uid != sent.uid {
        writes.append(.discard(key, uid: earlier.metadata.uid))
        local = nil
      }
      do throws(APIError) {
        // One that is being deleted and is gone here comes back as such, and so is reported gone again.
        let resource = try content.import(try Resource(sent, finalizers: kind.finalizers), previous: local)
        writes.append(.mirror(resource))
        if kind.site.isNode, let local, local.status != resource.status { differing.append(key) }
      } catch { skip(key, error) }
    }
    for (write, error) in try await store.writeEach(writes, despiteFullDisk: true) {
      if case .mirror = write { skip(write.key, error) }
      if case .storageFull = error { lacksRoom.update { $0 = true } }
    }
    unreported.update { for key in differing where $0[key] == nil { $0[key] = .some(nil) } }
    listed.update { $0?.formUnion(changes.resources.map { ResourceKey($0.key) }) }
    guard changes.endsList, let wanted = listed.update({ $0.take() }) else { return }
    try await Self.discard(in: store, kinds) { !wanted.contains($0.key) }
  }

  /// With a full disk the session goes on for a while, since deletions make room. The next one brings what was left out.
  @Sendable func untilIncomplete() async throws {
    try await lacksRoom.wait { $0 }
    try await Task.sleep(for: .seconds(30))
    throw APIError(.unavailable, "the disk of this node is too full for all that is placed on it")
  }

  private func skip(_ key: ResourceKey, _ error: any Error) {
    logger.error("cannot store a resource of the cluster", ["resource": .init(key), "error": .init(error)])
  }

  /// The control loop then removes their work.
  static func discard(in store: ResourceStore, _ kinds: KindRegistry, where isStale: (Resource) -> Bool) async throws {
    var uids: [ResourceKey: String] = [:]
    for kind in kinds.mirrored {
      for resource in try await store.all(kind: kind.kind) where isStale(resource) {
        uids[resource.key] = resource.metadata.uid
      }
    }
    try await store.writeEach(Selection.outerFirst(uids.keys).reversed().map { .discard($0, uid: uids[$0] ?? "") })
  }

  // MARK: Up

  @Sendable func follow() async throws {
    var changes = try store.changes(since: start).makeAsyncIterator()
    while !Task.isCancelled {
      let batch = try await changes.nextBatch().filter { kinds[$0.resource.kind]?.site.isNode == true }
      unreported.update { unreported in
        for change in batch {
          let resource = change.resource
          if change.type == .updated {
            unreported[resource.key] = .some(nil)
          } else if change.type == .deleted, resource.isDeleting {
            unreported[resource.key] = resource.metadata.uid
          }
        }
      }
    }
  }

  /// Statuses are read when there is room for them, so a slow link gets fewer of them instead of older ones.
  func report(to outbox: Channel<Link.Up>) async throws {
    while true {
      let due = try await unreported.when { unreported -> [ResourceKey: String?]? in
        defer { unreported = [:] }
        return unreported.isEmpty ? nil : unreported
      }
      var (reports, byteCount) = ([Link.Report](), 0)
      func flush() async throws {
        if !reports.isEmpty { try await outbox.send(Link.Up(body: .reports(Link.Reports(reports: reports)))) }
        (reports, byteCount) = ([], 0)
      }
      // Inner ones first: a cell is not gone before its processes are.
      for key in Selection.outerFirst(due.keys).reversed() {
        if case let uid?? = due[key] {
          reports.append(Link.Report(key: Link.Key(key), uid: uid, isGone: true))
        } else if let resource = try await store.find(key) {
          reports.append(Link.Report(key: Link.Key(key), uid: resource.metadata.uid, status: resource.status.bytes()))
          byteCount += reports[reports.count - 1].status.count
        }
        if byteCount > messageBytesUsual || reports.count == StoreLimits.batchWritesMax { try await flush() }
      }
      try await flush()
    }
  }
}
