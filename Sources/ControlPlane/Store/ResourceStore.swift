import JSON
import Model
import RocksDB
import Synchronization

/// The store of all resources: durable, with compare-and-set writes, lists by owner, kind and label, and an ordered
/// feed of changes.
///
/// A write returns only when it is on disk. Concurrent writes share one sync. Point reads run on the caller's thread
/// (reading a cached block takes a few microseconds); everything that may read a lot runs on the store's own threads.
public final class ResourceStore: Sendable {
  /// The directory of the store.
  public let path: String
  /// See ``Database/repairedLog``.
  public var repairedLog: String? { engine.database.repairedLog }
  /// What the directory is a cache of; `nil` for a store of its own.
  public let shared: (any SharedStore)?
  let engine: Engine
  let hub: ChangeHub
  let pool: BlockingPool
  let options: StoreOptions
  let writer: Writer
  let sharedLists = SharedLists()
  private let upstream = Mutex<Upstream?>(nil)

  public typealias Upstream = @Sendable ([Write]) async throws(StoreError) -> [WriteOutcome]

  /// Opens the store in a directory, which is created if it does not exist; its parent must exist. Blocks.
  ///
  /// - Throws: ``StoreError`` `locked`, `foreignDirectory`, `newerSchema`, `corrupted`, `storageFull`, `unavailable`.
  public convenience init(path: String, options: StoreOptions = StoreOptions(), shared: (any SharedStore)? = nil)
    throws(StoreError)
  {
    try self.init(path: path, options: options, schema: .current, shared: shared)
  }

  init(path: String, options: StoreOptions, schema: StoreSchema, shared: (any SharedStore)? = nil) throws(StoreError) {
    var engine = try schema.open(path, amounts: options.amounts)
    let revision = try engine.revision()
    let position = try engine.position(asCache: shared != nil)
    if let kinds = options.kinds {
      let index = ReferenceIndex(kinds: kinds, programVersion: options.programVersion, family: engine.keys.meta)
      try index.rebuildIfStale(engine)
      engine.references = index
    }
    self.shared = shared
    self.path = path
    self.engine = engine
    self.options = options
    hub = ChangeHub(latest: revision)
    pool = BlockingPool(name: "store-reader", threads: options.readerThreads)
    writer = Writer(
      WriterState(
        engine: engine, hub: hub, options: options, revision: revision, compacted: try engine.compacted(),
        shared: shared, position: position ?? []))
  }

  deinit { close() }

  /// Finishes pending writes, ends every feed, and closes the directory. Blocks.
  public func close() {
    writer.close()
    shared?.close()
    hub.close()
    engine.database.close()
  }

  /// The revision of the last write.
  public var revision: Int64 { hub.latest }

  /// Makes this store a mirror: from now on, transactions with a declaration (``Write/isDeclaration``) go there.
  public func sendDeclarations(to upstream: @escaping Upstream) { self.upstream.withLock { $0 = upstream } }

  /// Executes several writes atomically: all of them take effect, at consecutive revisions, or none.
  ///
  /// Later writes see the results of earlier ones.
  /// - Parameter quota: the quota that applies to all writes; `nil` for the service's own writes.
  /// - Returns: the outcome of each write, in order.
  public func transaction(_ writes: [Write], within quota: StoreQuota? = nil) async throws(StoreError) -> [WriteOutcome]
  {
    if let upstream = upstream.withLock({ $0 }), writes.contains(where: \.isDeclaration) {
      return try await upstream(writes)
    }
    let writer = writer
    return try await counting { () throws(StoreError) in
      let result: Result<[WriteOutcome], StoreError> = await withCheckedContinuation { continuation in
        writer.submit(.transaction(writes, quota) { continuation.resume(returning: $0) })
      }
      return try result.get()
    }
  }

  private func single(_ write: Write) async throws(StoreError) -> WriteOutcome {
    guard let outcome = try await transaction([write]).first else { throw .unavailable("a write without an outcome") }
    return outcome
  }

  private func resource(_ write: Write) async throws(StoreError) -> Resource {
    guard let resource = try await single(write).resource else { throw .notFound(write.key) }
    return resource
  }

  /// Stores a new resource; see ``Write/create(_:)``.
  @discardableResult
  public func create(_ resource: Resource) async throws(StoreError) -> Resource {
    try await self.resource(.create(resource))
  }

  /// Replaces `spec`, labels, annotations and finalizers of a resource.
  ///
  /// - Parameter expected: the revision that the change is based on; `nil` overwrites whatever is stored.
  /// - Throws: `conflict` with the current revision.
  @discardableResult
  public func update(_ resource: Resource, expected: Int64?) async throws(StoreError) -> Resource {
    try await self.resource(.update(resource, expected: expected))
  }

  /// Replaces the status; never raises the generation.
  @discardableResult
  public func updateStatus(
    _ key: ResourceKey, uid: String? = nil, expected: Int64? = nil, status: JSON
  ) async throws(StoreError) -> Resource {
    try await resource(.updateStatus(key, uid: uid, expected: expected, status: status))
  }

  /// Creates the resource, or updates `spec`, labels and annotations of the stored one. Writes nothing if they are
  /// already equal.
  @discardableResult
  public func apply(_ resource: Resource, expected: Int64? = nil) async throws(StoreError) -> WriteOutcome {
    try await single(.apply(resource, expected: expected))
  }

  /// Deletes the resource; while it has finalizers it is only marked with `metadata.deletedAt`.
  @discardableResult
  public func delete(
    _ key: ResourceKey, uid: String? = nil, expected: Int64? = nil
  ) async throws(StoreError) -> WriteOutcome {
    try await single(.delete(key, uid: uid, expected: expected))
  }

  /// Removes a finalizer; a resource marked as deleted is removed with its last one.
  @discardableResult
  public func removeFinalizer(
    _ key: ResourceKey, _ finalizer: String, uid: String? = nil
  ) async throws(StoreError) -> WriteOutcome {
    try await single(.removeFinalizer(key, finalizer, uid: uid))
  }

  /// The changes after a revision, followed by new ones. To watch a list, pass the revision of its first page.
  ///
  /// - Throws: `compacted` or `revisionAhead`: list again.
  public func changes(since revision: Int64, filter: ChangeFilter = .all) throws(StoreError) -> ChangeFeed {
    let source = ChangeSource(hub: hub, engine: engine, pool: pool, load: hub.load)
    let latest = hub.latest
    guard revision <= latest else { throw .revisionAhead(requested: revision, current: latest) }
    let compacted = try engine.compacted()
    guard revision >= compacted else { throw .compacted(oldest: compacted) }
    return ChangeFeed(source: source, revision: revision, filter: filter)
  }

  /// Removes the changes up to a revision from the log. Also happens automatically (``StoreOptions/changesMax``).
  public func compactChanges(upTo revision: Int64) async throws(StoreError) {
    let writer = writer
    let result: Result<[WriteOutcome], StoreError> = await withCheckedContinuation { continuation in
      writer.submit(.compact(upTo: revision) { continuation.resume(returning: $0) })
    }
    _ = try result.get()
  }
}
