import Model
import RocksDB

/// The index that answers "what uses this resource?".
///
/// It has one entry for each pair of a resource and its user, written in the same batch as the user. The index is derived
/// data and no part of the schema: its stamp records the program version and the revision for which it is complete. So
/// it is rebuilt after an upgrade, and after any program that does not maintain it has written to the store.
struct ReferenceIndex: Sendable {
  private static let entryPrefix = "references"
  private static let stampKey = Array("references-stamp".utf8)
  /// The number of entries that a rebuild writes at a time.
  private static let batchEntriesMax = 10_000

  let kinds: KindRegistry
  let programVersion: String
  /// The column family that holds the entries and the stamp.
  let family: ColumnFamily

  /// Adds the changes of the index that a write causes to its batch.
  func update(from previous: Resource?, to resource: Resource?, in batch: inout WriteBatch) {
    // Most writes change only the status.
    if let previous, let resource, previous.spec == resource.spec,
      previous.metadata.approval == resource.metadata.approval
    {
      return
    }
    let before = previous.map(entries) ?? []
    let after = resource.map(entries) ?? []
    for entry in before.subtracting(after) { batch.delete(family, entry) }
    for entry in after.subtracting(before) { batch.put(family, entry, []) }
  }

  /// Records in a batch that the index is complete up to a revision.
  func markComplete(at revision: Int64, in batch: inout WriteBatch) {
    batch.put(family, Self.stampKey, stamp(at: revision))
  }

  /// Removes the stamp and all entries.
  static func clear(_ family: ColumnFamily, in batch: inout WriteBatch) {
    let prefix = StoreKeys.tuple(entryPrefix)
    batch.delete(family, stampKey)
    batch.delete(family, from: prefix, to: StoreKeys.end(ofPrefix: prefix))
  }

  /// Rebuilds the index unless it is complete. Nothing else may write to the database meanwhile.
  func rebuildIfStale(_ engine: Engine) throws(StoreError) {
    let database = engine.database
    let revision = try engine.revision()
    let storedStamp = try stored { () throws(RocksError) in try database.get(family, Self.stampKey) }
    guard storedStamp != stamp(at: revision) else { return }
    var batch = WriteBatch(database)
    Self.clear(family, in: &batch)
    var cursor = try stored { () throws(RocksError) in try Cursor(database, engine.keys.resources, fillsCache: false) }
    while cursor.next() {
      update(from: nil, to: try Engine.decode(cursor.value, "a resource"), in: &batch)
      guard batch.count >= Self.batchEntriesMax else { continue }
      do { try database.write(batch, synced: false) } catch { throw StoreError(error) }
      batch.removeAll()
    }
    markComplete(at: revision, in: &batch)
    do {
      try cursor.check()
      try database.write(batch, synced: true)
    } catch { throw StoreError(error) }
  }

  /// Returns the keys of the resources that refer to a target, ordered by kind and name.
  func users(of target: ResourceKey, _ database: Database, at snapshot: Snapshot) throws(StoreError) -> [ResourceKey] {
    let prefix = StoreKeys.tuple(Self.entryPrefix, target.owner, target.kind, target.name)
    var cursor = try stored { () throws(RocksError) in
      try Cursor(database, family, from: prefix, to: StoreKeys.end(ofPrefix: prefix), at: snapshot)
    }
    var users: [ResourceKey] = []
    while cursor.next() {
      guard let parts = StoreKeys.parts(Array(cursor.key.dropFirst(prefix.count))), parts.count == 2 else {
        throw .corrupted("a key of the index of references")
      }
      users.append(ResourceKey(owner: target.owner, kind: parts[0], name: parts[1]))
    }
    do { try cursor.check() } catch { throw StoreError(error) }
    return users
  }

  /// Returns the keys of the entries that a resource has as a user.
  func entries(of user: Resource) -> Set<[UInt8]> {
    let keys = kinds.references(of: user).map(\.target).map { target in
      StoreKeys.tuple(Self.entryPrefix, target.owner, target.kind, target.name, user.kind, user.metadata.name)
    }
    return Set(keys)
  }

  /// Whether a key of the column family is an entry of this index.
  static func isEntry(_ key: [UInt8]) -> Bool { key.starts(with: StoreKeys.tuple(entryPrefix)) }

  private func stamp(at revision: Int64) -> [UInt8] { StoreKeys.bigEndian(revision) + programVersion.utf8 }
}
