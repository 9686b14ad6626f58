import Model
import RocksDB

/// The database with its column families: everything that reads and writes stored bytes.
struct Engine: Sendable {
  let database: Database
  let keys: StoreKeys
  let amounts: [String: QuotaAmounts.OfSpec]
  /// The index of references, or `nil` if the store was opened without its kinds.
  var references: ReferenceIndex?

  init(_ database: Database, amounts: [String: QuotaAmounts.OfSpec] = [:]) throws(StoreError) {
    self.database = database
    self.amounts = amounts
    keys = try stored { () throws(RocksError) in try StoreKeys(database) }
  }

  func resource(_ key: ResourceKey, at snapshot: Snapshot? = nil) throws(StoreError) -> Resource? {
    try bytes(of: key, at: snapshot).map { bytes throws(StoreError) in try Engine.decode(bytes, "resource \(key)") }
  }

  func found(_ key: ResourceKey) throws(StoreError) -> StoredResource? {
    try bytes(of: key).map { bytes throws(StoreError) in
      StoredResource(resource: try Engine.decode(bytes, "resource \(key)"), byteCount: bytes.count)
    }
  }

  /// The stored form of a resource.
  func bytes(of key: ResourceKey, at snapshot: Snapshot? = nil) throws(StoreError) -> [UInt8]? {
    try stored { () throws(RocksError) in try database.get(keys.resources, StoreKeys.resource(key), at: snapshot) }
  }

  static func decode(_ bytes: [UInt8], _ what: @autoclosure () -> String) throws(StoreError) -> Resource {
    do { return try ResourceCodec.decode(bytes) } catch {
      throw .corrupted("\(what()) \(error.problem) at byte \(error.offset)")
    }
  }

  /// The last revision that was assigned.
  func revision(at snapshot: Snapshot? = nil) throws(StoreError) -> Int64 {
    try integer(StoreKeys.revision, at: snapshot)
  }

  /// The last revision whose change has been removed from the log.
  func compacted(at snapshot: Snapshot? = nil) throws(StoreError) -> Int64 {
    try integer(StoreKeys.compacted, at: snapshot)
  }

  private func integer(_ key: [UInt8], at snapshot: Snapshot?) throws(StoreError) -> Int64 {
    let bytes = try stored { () throws(RocksError) in try database.get(keys.meta, key, at: snapshot) }
    guard let bytes else { return 0 }
    guard let value = StoreKeys.integer(bytes), value >= 0 else {
      throw .corrupted("\"\(String(decoding: key, as: UTF8.self))\" is not a revision")
    }
    return value
  }

  /// One chunk of the log: the changes after a revision, up to the chunk limits.
  func changes(after position: Int64) throws(StoreError) -> [Change] {
    var changes: [Change] = []
    var byteCount = 0
    // A snapshot, so that a compaction between the two reads shows up as a gap and not as the end.
    let snapshot = try stored { () throws(RocksError) in try database.snapshot() }
    var cursor = try stored { () throws(RocksError) in
      try Cursor(database, keys.changes, from: StoreKeys.change(position + 1), at: snapshot, fillsCache: false)
    }
    while changes.count < StoreLimits.logChunkChangesMax, byteCount < StoreLimits.logChunkBytesMax, cursor.next() {
      let value = cursor.value
      let expected = position + Int64(changes.count) + 1
      guard let revision = StoreKeys.integer(cursor.key) else { throw .corrupted("a key of the change log") }
      guard revision == expected else { throw .compacted(oldest: try compacted(at: snapshot)) }
      let change: Change
      do { change = try ChangeCodec.decode(value) } catch {
        throw .corrupted("change \(revision) \(error.problem) at byte \(error.offset)")
      }
      changes.append(change)
      byteCount += value.count
    }
    do { try cursor.check() } catch { throw StoreError(error) }
    let oldest = try compacted(at: snapshot)
    if changes.isEmpty, position < oldest { throw .compacted(oldest: oldest) }
    return changes
  }

  /// When a change was written; `nil` when it is no longer in the log.
  func changeTime(_ revision: Int64) throws(StoreError) -> Timestamp? {
    let bytes = try stored { () throws(RocksError) in try database.get(keys.changes, StoreKeys.change(revision)) }
    return bytes.flatMap(ChangeCodec.committedAt)
  }

  /// Adds a write of one resource to the batch, with its index entries and its change.
  func add(_ write: PlannedWrite, to batch: inout WriteBatch) -> Change {
    let resource = write.resource
    let previous = write.previous?.resource
    let key = resource.key
    let labels = write.isRemoval ? [:] : resource.metadata.labels
    let previousLabels = previous?.metadata.labels ?? [:]
    for (name, value) in previousLabels where labels[name] != value {
      batch.delete(keys.labels, StoreKeys.label(key, name, value))
    }
    for (name, value) in labels where previousLabels[name] != value {
      batch.put(keys.labels, StoreKeys.label(key, name, value), [])
    }
    if write.isRemoval {
      batch.delete(keys.resources, write.storedKey)
      batch.delete(keys.kinds, StoreKeys.kind(key))
    } else {
      batch.put(keys.resources, write.storedKey, write.bytes)
      if previous == nil { batch.put(keys.kinds, StoreKeys.kind(key), []) }
    }
    references?.update(from: previous, to: write.isRemoval ? nil : resource, in: &batch)
    let change = write.change
    batch.put(keys.changes, StoreKeys.change(change.revision), ChangeCodec.encode(change, resource: write.bytes))
    return change
  }
}

/// A resource and the size of its stored form.
struct StoredResource {
  var resource: Resource
  var byteCount: Int
}

/// A write that was validated and encoded, ready for a batch.
struct PlannedWrite {
  var resource: Resource
  var previous: StoredResource?
  var isRemoval: Bool
  /// The key in the column family `resources`.
  var storedKey: [UInt8]
  /// The encoded resource.
  var bytes: [UInt8]
  var committedAt: Timestamp

  var change: Change {
    let type: Change.Kind = isRemoval ? .deleted : previous == nil ? .created : .updated
    let labels = previous?.resource.metadata.labels
    return Change(
      type: type, resource: resource,
      previousLabels: type == .updated && labels != resource.metadata.labels ? labels : nil, committedAt: committedAt,
      byteCount: bytes.count)
  }

  /// What is stored afterwards.
  var result: StoredResource? { isRemoval ? nil : StoredResource(resource: resource, byteCount: bytes.count) }
}
