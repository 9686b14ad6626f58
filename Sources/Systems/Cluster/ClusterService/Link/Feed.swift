import Async
import ClusterAPI
import ClusterSchema
import Gateway
import JSON
import Logging
import Model
import NodeProtocol
import Store

/// The leader's side of a worker's mirror: sends what is placed there, and stores what the worker reports.
final class Feed: Sendable {
  /// The digests of the resources that the worker has at the start of the session.
  private enum Digests {
    case arriving(Set<ResourceDigest>)
    case complete(Set<ResourceDigest>)
  }

  static let statusBytesMax = 512 << 10
  /// Further digests are ignored, so their resources are sent again.
  private static let digestsMax = 1_000_000

  private let node: String
  private let gateway: Gateway
  private let content: Content
  private let outbox: Channel<Link.Down>
  /// All changes of the store up to this revision are in the outbox.
  private let position = Monitor<Int64>(-1)
  private let digests: Monitor<Digests>
  private let logger = Logger("cluster")

  init(node: String, _ gateway: Gateway, _ content: Content, to outbox: Channel<Link.Down>, awaitsDigests: Bool) {
    (self.node, self.gateway, self.content, self.outbox) = (node, gateway, content, outbox)
    digests = Monitor(awaitsDigests ? .arriving([]) : .complete([]))
  }

  /// The full list, then changes. A worker that is too slow for the log of changes gets a new session.
  @Sendable func run() async throws {
    let store = gateway.store
    var selection = Selection(node: node, references: gateway.references) { [gateway] in
      gateway.kinds[$0.kind]?.needs(of: $0).keepsData == true
    }
    var changes = try store.changes(since: store.revision).makeAsyncIterator()
    func takeChanges() async throws {
      for change in try await changes.nextBatch() {
        selection.take(change.resource, isRemoval: change.type == .deleted)
      }
      try Task.checkCancellation()
    }
    let selector = try LabelSelector("\(Metadata.nodeLabel)=\(node)")
    for kind in gateway.kinds.placed {
      if let all = await store.sharedListIfKept(kind: kind.kind) {
        for resource in all where resource.metadata.node == node { selection.take(resource) }
        continue
      }
      var next: String?
      repeat {
        let page = try await store.list(kind: kind.kind, selector: selector, limit: 1000, continue: next)
        for resource in page.items { selection.take(resource) }
        next = page.continue
      } while next != nil
    }
    // The pages are of different moments. With the changes since the first one they are one state of the store.
    let listed = store.revision
    while changes.position < listed { try await takeChanges() }
    var list = selection.flush()
    (list.removed, list.released) = ([], [])
    list.placed = try await confirmUnchanged(among: list.placed)
    try await send(list)
    try await outbox.send(Link.Down(body: .changes(Link.Changes(endsList: true))))
    while true {
      position.update { $0 = changes.position }
      try await takeChanges()
      try await send(selection.flush())
    }
  }

  func take(_ page: Link.Digests) throws {
    let received = try ResourceDigest.list(in: page.digests)
    digests.update { state in
      guard case .arriving(var known) = exchange(&state, with: .complete([])) else { return }
      known.formUnion(received.prefix(Self.digestsMax - known.count))
      state = page.isLast ? .complete(known) : .arriving(known)
    }
  }

  /// Sends only the digests of the resources that the worker has already, and returns the other resources.
  private func confirmUnchanged(among resources: [Resource]) async throws -> [Resource] {
    let known = try await digests.when { state -> Set<ResourceDigest>? in
      guard case .complete(let known) = state else { return nil }
      state = .complete([])
      return known
    }
    guard !known.isEmpty else { return resources }
    var others: [Resource] = []
    var page = Link.Changes()
    for resource in resources {
      let digest = ResourceDigest(of: resource)
      if known.contains(digest) { digest.append(to: &page.unchanged) } else { others.append(resource) }
      guard page.unchanged.count >= messageBytesUsual else { continue }
      try await outbox.send(Link.Down(body: .changes(page)))
      page = Link.Changes()
    }
    if !page.unchanged.isEmpty { try await outbox.send(Link.Down(body: .changes(page))) }
    return others
  }

  /// Returns when what is sent next follows everything that is stored now.
  func catchUp() async throws {
    let revision = gateway.store.revision
    try await position.wait { $0 >= revision }
  }

  /// See ``Recovery``. A full disk must not hold up the deletions that make room.
  private func raiseEpoch() async throws {
    do {
      let epoch = try await gateway.store.get(V1.Node.self, NodeRecord.key(node)).status.epoch + 1
      try await gateway.store.report(.init(epoch: epoch), ofNode: node)
      try await outbox.send(Link.Down(body: .epoch(epoch)))
    } catch StoreError.storageFull {
      return
    } catch StoreError.notFound {
      throw NodeRecord.removed(node, .worker(node))
    }
  }

  private func send(_ batch: Selection.Batch) async throws {
    if batch.movesData { try await raiseEpoch() }
    var (removed, resources) = (batch.removed, [Resource]())
    for key in batch.referenced {
      if let resource = try await gateway.store.find(key) { resources.append(resource) } else { removed.append(key) }
    }
    var (page, byteCount) = (Link.Changes(), 0)
    func flush(above limit: Int) async throws {
      guard byteCount > limit else { return }
      try await outbox.send(Link.Down(body: .changes(page)))
      (page, byteCount) = (Link.Changes(), 0)
    }
    func remove(_ keys: [ResourceKey]) async throws {
      for key in keys {
        page.removed.append(Link.Key(key))
        byteCount += key.description.utf8.count
        try await flush(above: messageBytesUsual)
      }
    }
    try await remove(removed)
    for resource in resources + batch.placed {
      let sent = Link.Resource(content.export(resource))
      page.resources.append(sent)
      byteCount += sent.byteCount
      try await flush(above: messageBytesUsual)
    }
    try await flush(above: 0)
    try await remove(batch.released)
    try await flush(above: 0)
  }

  // MARK: Reports

  /// Reports about what is not placed on the node are dropped: it may have moved while they were on their way.
  func store(_ reports: [Link.Report]) async throws {
    var left = reports
    while !left.isEmpty {
      var writes: [Write] = []
      for report in left { writes += try await self.writes(for: report) }
      var overtaken: Set<ResourceKey> = []
      for (write, error) in try await gateway.store.writeEach(writes) {
        switch error {
        case .conflict: overtaken.insert(write.key)
        case .notFound, .replaced: break
        default: drop(write.key, error.description)
        }
      }
      // The second of two reports about one resource would conflict with the first for ever.
      left = left.reversed().filter { overtaken.remove(ResourceKey($0.key)) != nil }
      try Task.checkCancellation()
    }
  }

  private func writes(for report: Link.Report) async throws -> [Write] {
    let key = ResourceKey(report.key)
    guard let kind = gateway.kinds.named(key.kind), kind.site.isNode, let stored = try await gateway.store.find(key),
      stored.metadata.node == node, stored.metadata.uid == report.uid
    else { return [] }
    if report.isGone {
      return stored.isDeleting ? kind.finalizers.map { .removeFinalizer(key, $0, uid: report.uid) } : []
    }
    guard report.status.count <= Self.statusBytesMax, let status = try? JSON(object: report.status, "status") else {
      drop(key, "it is not a JSON object of up to \(Self.statusBytesMax) bytes")
      return []
    }
    guard status != stored.status else { return [] }
    return [.updateStatus(key, uid: report.uid, expected: stored.metadata.revision, status: status)]
  }

  private func drop(_ key: ResourceKey, _ reason: String) {
    logger.warning("dropped a status", ["node": .string(node), "resource": .init(key), "error": .string(reason)])
  }
}

extension Gateway {
  /// What a resource uses or must be together with, of any kind.
  func related(to resource: Resource, previous: Resource? = nil) -> Set<ResourceKey> {
    let accessed = services.flatMap { type(of: $0).accesses(of: resource, previous: previous) }.map {
      ResourceKey(owner: resource.metadata.owner, kind: $0.kind, name: $0.name)
    }
    return Set(accessed + (kinds[resource.kind]?.needs(of: resource).ties ?? []))
  }

  /// What is copied to the node of a resource.
  var references: @Sendable (Resource) -> Set<ResourceKey> {
    // Casting for each resource would take longer than all the rest.
    let withSecrets = services.compactMap { $0 as? any ImplicitSecrets }
    return { [self] resource in
      kinds.targets(of: resource) { if case .withUsers = $0.site { true } else { false } }
        .union(withSecrets.flatMap { $0.implicitSecrets(of: resource) })
    }
  }
}
