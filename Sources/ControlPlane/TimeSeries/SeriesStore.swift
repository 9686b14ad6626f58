import Bytes
import JSON
import Model
import RocksDB
import System

/// Time series within bounds of size and age, in a database of their own that is created with the first record.
///
/// A key is owner, 0, name, 0, the letter of the series, and the cursor; a value the time, the source, and the
/// fields as JSON. The family `sizes` has the bytes of each series under the key without the cursor. Writes are not
/// synced: they survive the daemon, but the last ones not a loss of power.
public actor SeriesStore {
  /// The open database with its column families.
  private struct OpenDatabase {
    let database: Database
    let records: ColumnFamily
    let sizes: ColumnFamily
  }

  private static let cursorKey = Array("cursor".utf8)

  private nonisolated let executor = QueueExecutor("time-series")
  public nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
  private let path: String
  private let bytesMax: Int
  private let seriesBytesMax: Int
  private var opened: OpenDatabase?
  private var isClosed = false
  private var cursorAtOpening: Int64 = 0
  private var sizes: [[UInt8]: Int] = [:]

  /// Creates a store that keeps up to `bytesMax` in all, and up to `seriesBytesMax` of one series. Sizes are counted
  /// before compression.
  public init(path: String, bytesMax: Int, seriesBytesMax: Int = .max) {
    self.path = path
    self.bytesMax = bytesMax
    self.seriesBytesMax = seriesBytesMax
  }

  /// The number of bytes that one series may hold. Each has its own share, so that a flood in one costs the others
  /// nothing.
  private var share: Int { min(seriesBytesMax, bytesMax / max(1, sizes.count)) }

  /// Opens the database if it exists and the disk is not full.
  ///
  /// - Returns: the cursor of the record that was stored last before the database was opened, or 0.
  @discardableResult public func load() throws -> Int64 {
    // On a full disk the daemon starts without it, and it is opened when it is first used.
    guard Files.exists(path), DiskSpace(at: path)?.isFull != true else { return 0 }
    _ = try open()
    return cursorAtOpening
  }

  /// Creates the database without waiting for the first record.
  public func create() throws { _ = try open() }

  /// Loads the size of each series into `sizes`, and returns the cursor of the record that was stored last.
  private func loadSizesAndLastCursor(_ store: OpenDatabase) throws -> Int64 {
    var cursor = try Cursor(store.database, store.sizes)
    var last: Int64 = 0
    while cursor.next() {
      var reader = ByteReader(cursor.value)
      let number = try reader.i64()
      if cursor.key == Self.cursorKey { last = number } else { sizes[cursor.key] = Int(number) }
    }
    try cursor.check()
    return last
  }

  public func close() {
    isClosed = true
    opened.take()?.database.close()
  }

  /// Deletes the database, even a damaged one. The next write creates a new one.
  public func erase() throws {
    opened.take()?.database.close()
    sizes = [:]
    try Files.removeTree(path)
  }

  /// The keys of the series that have records.
  public var series: [SeriesKey] { sizes.keys.map(SeriesKey.init(bytes:)) }

  /// Stores records. A series that then exceeds its share loses its oldest records.
  public func write(_ entries: [(series: SeriesKey, record: SeriesRecord)]) throws {
    guard let last = entries.last else { return }
    let store = try open()
    var batch = WriteBatch(store.database)
    var changed: [[UInt8]: Int] = [:]
    for (series, record) in entries {
      var value = ByteWriter()
      value.put(record.at.milliseconds)
      value.put32(Array(record.source.utf8))
      value.put(raw: JSON.object(record.fields).bytes())
      let key = series.bytes + Self.bigEndianBytes(record.cursor)
      batch.put(store.records, key, value.bytes)
      changed[series.bytes, default: sizes[series.bytes] ?? 0] += key.count + value.bytes.count
    }
    for (series, size) in changed { batch.put(store.sizes, series, Self.bigEndianBytes(Int64(size))) }
    batch.put(store.sizes, Self.cursorKey, Self.bigEndianBytes(last.record.cursor))
    try store.database.write(batch, synced: false)
    sizes.merge(changed) { $1 }
    let share = share
    // A quarter at a time, so that trimming is rare.
    for (series, size) in changed where size > share { try trim(series, to: share / 4 * 3) }
  }

  /// Returns the newest `limit` records of a period, in the order of their cursors.
  ///
  /// - Parameter first: records with a lower cursor are not read.
  public func records(
    of series: SeriesKey, cursor first: Int64 = 0, from: Timestamp? = nil, through: Timestamp? = nil, limit: Int = .max
  ) throws -> [SeriesRecord] {
    guard !isClosed, opened != nil || Files.exists(path), limit > 0 else { return [] }
    let store = try open()
    let key = series.bytes
    var found: [SeriesRecord] = []
    var cursor = try Cursor(
      store.database, store.records, from: key + Self.bigEndianBytes(first), to: key + [0xFF], isBackward: true)
    while found.count < limit, cursor.next() {
      var value = ByteReader(cursor.value)
      let at = Timestamp(milliseconds: try value.i64())
      guard at >= from ?? at, at <= through ?? at else { continue }
      let source = String(decoding: try value.bytes32(), as: UTF8.self)
      let fields = try JSON.parse(try value.take(value.remaining)).objectValue ?? [:]
      var number = ByteReader(cursor.key, at: key.count)
      found.append(SeriesRecord(cursor: try number.i64(), at: at, source: source, fields: fields))
    }
    try cursor.check()
    return found.reversed()
  }

  /// Returns the cursor of the oldest record of a series, or `nil` if it has none or the database is not open.
  public func firstCursor(of series: SeriesKey) throws -> Int64? {
    guard let store = opened else { return nil }
    var cursor = try Cursor(store.database, store.records, from: series.bytes, to: series.bytes + [0xFF])
    let exists = cursor.next()
    try cursor.check()
    guard exists else { return nil }
    var number = ByteReader(cursor.key, at: series.bytes.count)
    return try number.i64()
  }

  public func remove(_ series: SeriesKey) throws { try trim(series.bytes, to: 0) }

  /// Removes the records that have expired, and those that exceed a share that has shrunk.
  ///
  /// - Parameter hasExpired: Returns whether a record with that date is too old for its series.
  public func sweep(hasExpired: @Sendable (SeriesKey, Timestamp) -> Bool) async throws {
    for series in series {
      // Where cursors are dates, the records from a clock that was ahead stay at the end however old they are.
      try trim(series.bytes, to: .max, fromEnd: true) { hasExpired(series, $0) }
      try trim(series.bytes, to: share) { hasExpired(series, $0) }
      await Task.yield()
    }
  }

  /// Deletes records from one end of a series until it has at most `limit` bytes and the next one has not expired.
  private func trim(
    _ series: [UInt8], to limit: Int, fromEnd: Bool = false, hasExpired: (Timestamp) -> Bool = { _ in false }
  ) throws {
    guard let store = opened, var size = sizes[series] else { return }
    var batch = WriteBatch(store.database)
    var cursor = try Cursor(
      store.database, store.records, from: series, to: series + [0xFF], isBackward: fromEnd, fillsCache: false)
    var keepsAny = false
    while cursor.next() {
      let key = cursor.key
      let value = cursor.value
      var reader = ByteReader(value)
      let at = Timestamp(milliseconds: try reader.i64())
      keepsAny = size <= limit && !hasExpired(at)
      if keepsAny { break }
      batch.delete(store.records, key)
      size -= key.count + value.count
    }
    try cursor.check()
    guard !batch.isEmpty else { return }
    // A record that has replaced one with the same cursor was counted twice.
    if !keepsAny { size = 0 }
    if size > 0 {
      batch.put(store.sizes, series, Self.bigEndianBytes(Int64(size)))
    } else {
      batch.delete(store.sizes, series)
    }
    try store.database.write(batch, synced: false)
    sizes[series] = size > 0 ? size : nil
  }

  /// Writes a consistent copy of the database to a folder, if there is a database.
  public func checkpoint(to folder: String) throws {
    if Files.exists(path) { try open().database.checkpoint(to: folder) }
  }

  /// Returns the database, and first opens or creates it if necessary.
  private func open() throws -> OpenDatabase {
    if let opened { return opened }
    guard !isClosed else { throw APIError(.unavailable, "the daemon is stopping") }
    try Files.makeDirectories(path, mode: 0o700)
    guard DiskSpace(at: path)?.isFull != true else { throw APIError(.storageFull, "the disk is full") }
    var options = DatabaseOptions(columnFamilies: ["sizes"])
    options.blockCacheBytes = 8 << 20
    options.writeBufferTotalBytes = 16 << 20
    let database = try Database(path: path, options: options)
    let store = OpenDatabase(
      database: database, records: try database.columnFamily("default"), sizes: try database.columnFamily("sizes"))
    cursorAtOpening = try loadSizesAndLastCursor(store)
    opened = store
    return store
  }

  private static func bigEndianBytes(_ number: Int64) -> [UInt8] { withUnsafeBytes(of: number.bigEndian) { Array($0) } }
}
