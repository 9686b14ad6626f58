import Model
import RocksDB

/// The version of the stored format (``StoreKeys``), and the migrations from older versions.
struct StoreSchema: Sendable {
  /// One migration. It fills a batch, which is written together with the new version, so that it is atomic.
  struct Migration: Sendable {
    /// The version after the migration, which starts from the previous one.
    var version: UInt32
    var summary: String
    var fill: @Sendable (_ engine: Engine, _ batch: inout WriteBatch) throws(StoreError) -> Void
  }

  var version: UInt32
  var migrations: [Migration]

  /// Version 1 is the first, so no migration leads to it.
  static let current = StoreSchema(version: 1, migrations: [])

  /// Opens the database in a directory that is a store or becomes one, and migrates it to this version.
  func open(
    _ path: String, amounts: [String: QuotaAmounts.OfSpec] = [:], isReadOnly: Bool = false
  ) throws(StoreError) -> Engine {
    try Directory.create(path)
    let names = try Directory.names(path).filter { $0 != "lost+found" }
    let isDatabase = names.contains("CURRENT")
    guard isDatabase || names.allSatisfy(StoreSchema.isOwnFile) else { throw .foreignDirectory(path) }
    var options = DatabaseOptions(columnFamilies: StoreKeys.columnFamilies)
    if isDatabase {
      let found = try stored { () throws(RocksError) in try Database.columnFamilies(at: path) }
      let known = Set(["default"] + StoreKeys.columnFamilies)
      // A crash during the creation of a store leaves some of its column families without any key.
      guard known.isSuperset(of: found) else { throw try foreignOrNewer(path, found) }
      if !known.isSubset(of: found) {
        guard try StoreSchema.isEmpty(path, found) else { throw .foreignDirectory(path) }
      }
    }
    options.isReadOnly = isReadOnly
    options.createsIfMissing = !isReadOnly
    let database: Database
    do { database = try Database(path: path, options: options) } catch { throw StoreError(error) }
    let engine = try Engine(database, amounts: amounts)
    try migrate(engine, isReadOnly: isReadOnly)
    return engine
  }

  /// The version of a store; `nil` for a new database, or for one that is not a store.
  static func version(_ engine: Engine) throws(StoreError) -> UInt32? {
    let bytes = try stored { () throws(RocksError) in try engine.database.get(engine.keys.meta, StoreKeys.schema) }
    guard let bytes else { return nil }
    guard let version = StoreKeys.version(bytes) else { throw .corrupted("the value of \"schema\" is not a version") }
    return version
  }

  private func migrate(_ engine: Engine, isReadOnly: Bool) throws(StoreError) {
    guard let found = try StoreSchema.version(engine) else {
      let sequence = try stored { () throws(RocksError) in try engine.database.latestSequence() }
      guard sequence == 0, !isReadOnly else { throw .foreignDirectory(engine.database.path) }
      try write(engine, version) { (_, _) throws(StoreError) in }
      return
    }
    guard found <= version else { throw .newerSchema(found: found, supported: version) }
    for step in migrations.sorted(by: { $0.version < $1.version }) where step.version > found {
      guard !isReadOnly else { throw .unavailable("schema version \(found) must be opened for writing once") }
      try write(engine, step.version, step.fill)
    }
  }

  private func write(
    _ engine: Engine, _ version: UInt32,
    _ fill: (_ engine: Engine, _ batch: inout WriteBatch) throws(StoreError) -> Void
  ) throws(StoreError) {
    var batch = WriteBatch(engine.database)
    try fill(engine, &batch)
    batch.put(engine.keys.meta, StoreKeys.schema, StoreKeys.bigEndian(version))
    do { try engine.database.write(batch, synced: true) } catch { throw StoreError(error) }
  }

  /// The error for a database with unknown column families: a store of a newer release, or something else.
  private func foreignOrNewer(_ path: String, _ found: [String]) throws(StoreError) -> StoreError {
    guard found.contains("resources"), found.contains("changes") else { return .foreignDirectory(path) }
    var options = DatabaseOptions(columnFamilies: found.filter { $0 != "default" })
    options.isReadOnly = true
    options.createsIfMissing = false
    let bytes = try stored { () throws(RocksError) in
      let database = try Database(path: path, options: options)
      return try database.get(try database.columnFamily("default"), StoreKeys.schema)
    }
    guard let found = bytes.flatMap(StoreKeys.version), found > version else { return .foreignDirectory(path) }
    return .newerSchema(found: found, supported: version)
  }

  private static func isEmpty(_ path: String, _ found: [String]) throws(StoreError) -> Bool {
    var options = DatabaseOptions(columnFamilies: found.filter { $0 != "default" })
    options.isReadOnly = true
    options.createsIfMissing = false
    return try stored { () throws(RocksError) in try Database(path: path, options: options).latestSequence() } == 0
  }

  /// Files that RocksDB creates before a new database is complete (db/db_impl/db_impl_open.cc, `NewDB`).
  private static func isOwnFile(_ name: String) -> Bool {
    name == "LOCK" || name == "IDENTITY" || name.hasPrefix("LOG") || name.hasPrefix("MANIFEST-")
      || name.hasPrefix("OPTIONS-") || name.hasSuffix(".dbtmp")
  }
}
