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
  private let links: any Links
  private let start: Int64
  /// The resources of this worker that the full list has not had so far.
  private let unlisted = Monitor<Set<ResourceKey>>([])
  /// The resources whose digests the leader has got, until the end of the full list.
  private let offered = Monitor<[ResourceDigest: ResourceKey]>([:])
  /// What is to be reported, however often it has changed; with the uid of what is gone.
  private let unreported = Monitor<[ResourceKey: String?]>([:])
  private let lacksRoom = Monitor(false)
  private let logger = Logger("cluster")

  init(_ store: ResourceStore, _ kinds: KindRegistry, _ content: Content, _ links: any Links) {
    self.links = links
    (self.store, self.kinds, self.content, start) = (store, kinds, content, store.revision)
  }

  // MARK: Down

  /// Tells the leader what this worker has. It must be called once, before the first changes are applied.
  func sendDigests(to outbox: Channel<Link.Up>) async throws {
    var keys: Set<ResourceKey> = []
    var keysByDigest: [ResourceDigest: ResourceKey] = [:]
    var page = Link.Digests()
    for kind in kinds.mirrored {
      for resource in try await store.all(kind: kind.kind) {
        keys.insert(resource.key)
        // The others include secrets, which each node seals with its own key.
        guard kind.site.isNode else { continue }
        let digest = ResourceDigest(of: resource)
        keysByDigest[digest] = resource.key
        digest.append(to: &page.digests)
        guard page.digests.count >= messageBytesUsual else { continue }
        try await outbox.send(Link.Up(body: .digests(page)))
        page = Link.Digests()
      }
    }
    unlisted.update { $0 = keys }
    offered.update { $0 = keysByDigest }
    page.isLast = true
    try await outbox.send(Link.Up(body: .digests(page)))
  }

  func apply(_ changes: Link.Changes) async throws {
    var writes: [Write] = []
    let removed = changes.removed.map(ResourceKey.init)
    for key in removed {
      if let local = try await store.find(key) { writes.append(.discard(key, uid: local.metadata.uid)) }
    }
    let gone = Set(removed)
    var differing: [ResourceKey] = []
    var replaced: [Resource] = []
    for sent in changes.resources {
      let key = ResourceKey(sent.key)
      // A newer leader may know further kinds.
      guard let kind = kinds.named(key.kind), kind.isMirrored else { continue }
      var local = gone.contains(key) ? nil : try await store.find(key)
      if let earlier = local, earlier.metadata.uid != sent.uid {
        writes.append(.discard(key, uid: earlier.metadata.uid))
        replaced.append(earlier)
        local = nil
      }
      do throws(APIError) {
        // One that is being deleted and is gone here comes back as such, and so is reported gone again.
        let resource = try content.import(try Resource(sent, finalizers: kind.finalizers), previous: local)
        writes.append(.mirror(resource))
        if kind.site.isNode, let local, local.status != resource.status { differing.append(key) }
      } catch { skip(key, error) }
    }
    try await catchUp(withDeletionsOf: replaced)
    for (write, error) in try await store.writeEach(writes, despiteFullDisk: true) {
      if case .mirror = write { skip(write.key, error) }
      if case .storageFull = error { lacksRoom.update { $0 = true } }
    }
    unreported.update { for key in differing where $0[key] == nil { $0[key] = .some(nil) } }
    let listed = try changes.resources.map { ResourceKey($0.key) } + keys(ofDigests: changes.unchanged)
    unlisted.update { $0.subtract(listed) }
    if changes.endsList { try await discardUnlisted() }
  }

  private func keys(ofDigests bytes: [UInt8]) throws -> [ResourceKey] {
    let keysByDigest = offered.value
    return try ResourceDigest.list(in: bytes).map { digest in
      guard let key = keysByDigest[digest] else { throw APIError.malformed("the list of unchanged resources") }
      return key
    }
  }

  private func discardUnlisted() async throws {
    offered.update { $0 = [:] }
    var stale: [Resource] = []
    for key in unlisted.update({ exchange(&$0, with: []) }).sorted() {
      if let resource = try await store.find(key) { stale.append(resource) }
    }
    let deleted = try await catchUp(withDeletionsOf: stale)
    try await Self.discard(stale.filter { !deleted.contains($0.metadata.uid) }, in: store)
  }

  /// Deletes those with data that were deleted in this node's absence, so that their data reaches the trash.
  ///
  /// - Returns: their uids.
  @discardableResult
  private func catchUp(withDeletionsOf resources: [Resource]) async throws -> Set<String> {
    let withData = resources.filter { kinds[$0.kind]?.needs(of: $0).keepsData == true }
    guard !withData.isEmpty else { return [] }
    let deleted = try await MissedDeletions.among(withData, over: links)
    var marks: [Write] = []
    for var resource in withData where deleted.contains(resource.metadata.uid) && !resource.isDeleting {
      resource.metadata.deletedAt = .now()
      resource.metadata.generation += 1
      // A worker's store would pass a deletion on to the leader.
      marks.append(.mirror(resource))
    }
    if let refused = try await store.writeEach(marks).first { throw refused.error }
    return deleted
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
    var stale: [Resource] = []
    for kind in kinds.mirrored { stale += try await store.all(kind: kind.kind).filter(isStale) }
    try await discard(stale, in: store)
  }

  private static func discard(_ resources: [Resource], in store: ResourceStore) async throws {
    let uids = Dictionary(resources.map { ($0.key, $0.metadata.uid) }) { $1 }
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
