import Model
import RocksDB

/// Where several daemons keep their resources, such as etcd. The database of each is then a cache of it.
public protocol SharedStore: AnyObject, Sendable {
  /// Stores the changes of a group of transactions, and applies them to the cache. Blocks the writer's thread.
  ///
  /// - Parameter plan: the changes, given what the cache holds now. Callers get the outcomes of its last call.
  func commit(_ cache: any StoreCache, plan: () -> [EncodedChange]) throws(StoreError)
  /// See ``ResourceStore/catchUp()``.
  func catchUp() async throws(StoreError)
  /// Whether it has failed to answer the last time.
  var isDown: Bool { get }
  /// Called after the last commit. Blocks.
  func close()
}

/// The database of a store as a cache. Only for the writer's thread.
public protocol StoreCache: AnyObject {
  /// How far the cache has come, in the shared store's terms; empty for a new one.
  var position: [UInt8] { get }
  /// - Throws: `corrupted` unless the changes continue what the cache holds.
  func apply(_ changes: [EncodedChange], position: [UInt8]) throws(StoreError)
  /// Replaces everything at once. Open feeds end with `compacted`.
  ///
  /// - Parameter history: the last changes up to the revision; `resources` already contains their effects.
  func replace(
    resources: some Sequence<[UInt8]>, history: [EncodedChange], revision: Int64, position: [UInt8]
  ) throws(StoreError)
}

/// The way to the writer's thread, which does not keep the store open.
public struct CacheQueue: Sendable {
  let writer: Writer

  public func run(_ body: @escaping @Sendable (any StoreCache) throws(StoreError) -> Void) async throws(StoreError) {
    let result: Result<[WriteOutcome], StoreError> = await withCheckedContinuation { continuation in
      writer.submit(.cache(body) { continuation.resume(returning: $0) })
    }
    _ = try result.get()
  }
}

/// A change with its stored form.
public struct EncodedChange: Sendable {
  public let change: Change
  public let bytes: [UInt8]

  /// - Throws: `corrupted`.
  public init(decoding bytes: [UInt8]) throws(StoreError) {
    do { change = try ChangeCodec.decode(bytes) } catch {
      throw .corrupted("a change \(error.problem) at byte \(error.offset)")
    }
    self.bytes = bytes
  }

  init(_ write: PlannedWrite) {
    change = write.change
    bytes = ChangeCodec.encode(change, resource: write.bytes)
  }

  /// The stored forms of the resource's key, and of the resource.
  public var key: [UInt8] { StoreKeys.resource(change.resource.key) }
  public var resource: [UInt8] { Array(bytes.dropFirst(ChangeCodec.encode(change, resource: []).count)) }
}

/// All resources at a revision, in their stored form and by their stored keys.
public struct StoreContents: Sendable, Equatable {
  public var revision: Int64
  public var resources: [[UInt8]: [UInt8]]

  public init(revision: Int64, resources: [[UInt8]: [UInt8]]) {
    (self.revision, self.resources) = (revision, resources)
  }
}

extension ResourceStore {
  /// Returns when reads of this store see every write that any daemon had acknowledged before the call. Without a shared
  /// store they always do.
  ///
  /// - Throws: `unavailable`.
  public func catchUp() async throws(StoreError) { try await shared?.catchUp() }

  /// Whether other daemons write to it, too.
  public var isShared: Bool { shared != nil }

  public var cacheQueue: CacheQueue { CacheQueue(writer: writer) }

  /// - Parameter limit: stops after this many resources.
  public func contents(limit: Int = .max) async throws(StoreError) -> StoreContents {
    let engine = engine
    return try await pool.run { () throws(StoreError) in
      let snapshot = try stored { () throws(RocksError) in try engine.database.snapshot() }
      var contents = StoreContents(revision: try engine.revision(at: snapshot), resources: [:])
      var cursor = try stored { () throws(RocksError) in
        try Cursor(engine.database, engine.keys.resources, at: snapshot, fillsCache: false)
      }
      while contents.resources.count < limit, cursor.next() { contents.resources[cursor.key] = cursor.value }
      do throws(RocksError) { try cursor.check() } catch { throw StoreError(error) }
      return contents
    }
  }
}

extension Engine {
  /// The position of a cache, `nil` for a store of its own. Neither is ever opened as the other.
  func position(asCache: Bool) throws(StoreError) -> [UInt8]? {
    let position = try stored { () throws(RocksError) in try database.get(keys.meta, StoreKeys.position) }
    if asCache, position == nil, try revision() == 0 { return [] }
    guard asCache == (position != nil) else { throw .foreignDirectory(database.path) }
    return position
  }

  /// Makes the copy of a cache a store of its own.
  func dropPosition() throws(StoreError) {
    var batch = WriteBatch(database)
    batch.delete(keys.meta, StoreKeys.position)
    do { try database.write(batch, synced: true) } catch { throw StoreError(error) }
  }

  /// See ``StoreCache/replace(resources:history:revision:position:)``.
  func replace(
    resources: some Sequence<[UInt8]>, history: [EncodedChange], revision: Int64, position: [UInt8]
  ) throws(StoreError) {
    var batch = WriteBatch(database)
    for family in [keys.resources, keys.kinds, keys.labels, keys.changes] {
      batch.delete(family, from: [0], to: [0xFF])
    }
    ReferenceIndex.clear(keys.meta, in: &batch)
    for bytes in resources {
      let resource = try Engine.decode(bytes, "a resource of the shared store")
      batch.put(keys.resources, StoreKeys.resource(resource.key), bytes)
      batch.put(keys.kinds, StoreKeys.kind(resource.key), [])
      for (name, value) in resource.metadata.labels {
        batch.put(keys.labels, StoreKeys.label(resource.key, name, value), [])
      }
      references?.update(from: nil, to: resource, in: &batch)
    }
    references?.markComplete(at: revision, in: &batch)
    for item in history { batch.put(keys.changes, StoreKeys.change(item.change.revision), item.bytes) }
    batch.put(keys.meta, StoreKeys.compacted, StoreKeys.bigEndian(revision - Int64(history.count)))
    batch.put(keys.meta, StoreKeys.revision, StoreKeys.bigEndian(revision))
    batch.put(keys.meta, StoreKeys.position, position)
    do { try database.write(batch, synced: true) } catch { throw StoreError(error) }
  }
}
