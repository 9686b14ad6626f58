import Bytes
import DeviceModel
import DevicesSchema
import JSON
import Model
import RocksDB
import System

/// How much of the past is kept.
struct Retention: Sendable {
  var age: Duration = .seconds(7 * 86_400)
  /// For all devices together, before compression.
  var bytes = 1 << 30
  /// For one device.
  var deviceBytes = 16 << 20

  /// Each series has its own share, so that a flood of log lines costs nobody their events.
  func seriesBytes(among count: Int) -> Int {
    min(deviceBytes / DeviceRecord.Series.allCases.count, bytes / max(1, count))
  }
}

struct RecordQuery: Sendable {
  var series: Set<DeviceRecord.Series>
  /// Only records with this cursor or a later one.
  var cursor: Int64 = 0
  var from: Timestamp?
  var through: Timestamp?
  var limit = Int.max
}

/// The records of all devices, in a database of their own that is created with the first of them.
///
/// A key is owner, 0, name, 0, the first letter of the series, and the cursor; a value the time, the source, and the
/// fields as JSON. The family `sizes` has the bytes of each series under the key without the cursor. Writes are not
/// synced: they survive the daemon, but the last ones not a loss of power.
actor SeriesStore {
  private struct Opened {
    let database: Database
    let records: ColumnFamily
    let sizes: ColumnFamily
  }

  private static let cursorKey = Array("cursor".utf8)

  private nonisolated let executor = QueueExecutor("device-telemetry")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
  private let path: String
  private let retention: Retention
  private var opened: Opened?
  private var isClosed = false
  private var cursorAtOpening: Int64 = 0
  private var sizes: [[UInt8]: Int] = [:]

  init(path: String, retention: Retention) {
    self.path = path
    self.retention = retention
  }

  /// - Returns: the highest cursor that was stored.
  func load() throws -> Int64 {
    // On a full disk the daemon starts without it, and it is opened when it is first used.
    guard Files.exists(path), DiskSpace(at: path)?.isFull != true else { return 0 }
    _ = try open()
    return cursorAtOpening
  }

  private func readSizes(_ store: Opened) throws -> Int64 {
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

  func close() {
    isClosed = true
    opened.take()?.database.close()
  }

  /// The devices that have records.
  var devices: Set<ResourceKey> {
    Set(
      sizes.keys.compactMap { key in
        let parts = key.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
        return parts.count == 3 ? ResourceKey(owner: parts[0], kind: V1.Device.kind, name: parts[1]) : nil
      })
  }

  func write(_ entries: [(device: ResourceKey, record: DeviceRecord)]) throws {
    guard let last = entries.last else { return }
    let store = try open()
    var batch = WriteBatch(store.database)
    var changed: [[UInt8]: Int] = [:]
    for (device, record) in entries {
      var value = ByteWriter()
      value.put(record.at.milliseconds)
      value.put32(Array(record.source.utf8))
      value.put(raw: JSON.object(record.fields).bytes())
      let series = Self.key(device, record.series)
      let key = series + Self.bytes(record.cursor)
      batch.put(store.records, key, value.bytes)
      changed[series, default: sizes[series] ?? 0] += key.count + value.bytes.count
    }
    for (series, size) in changed { batch.put(store.sizes, series, Self.bytes(Int64(size))) }
    batch.put(store.sizes, Self.cursorKey, Self.bytes(last.record.cursor))
    try store.database.write(batch, synced: false)
    sizes.merge(changed) { $1 }
    let share = retention.seriesBytes(among: sizes.count)
    // A quarter at a time, so that trimming is rare.
    for (series, size) in changed where size > share { try trim(series, to: share / 4 * 3, before: nil) }
  }

  /// The newest records that fit, in the order of their arrival.
  func records(of device: ResourceKey, _ query: RecordQuery) throws -> [DeviceRecord] {
    guard !isClosed, opened != nil || Files.exists(path), query.limit > 0 else { return [] }
    let store = try open()
    var all: [DeviceRecord] = []
    for series in query.series {
      let key = Self.key(device, series)
      var cursor = try Cursor(
        store.database, store.records, from: key + Self.bytes(query.cursor), to: key + [0xFF], isBackward: true)
      var count = 0
      while count < query.limit, cursor.next() {
        var value = ByteReader(cursor.value)
        let at = Timestamp(milliseconds: try value.i64())
        guard at >= query.from ?? at, at <= query.through ?? at else { continue }
        let source = String(decoding: try value.bytes32(), as: UTF8.self)
        let fields = try JSON.parse(try value.take(value.remaining)).objectValue ?? [:]
        var record = DeviceRecord(series, at: at, source: source, fields)
        var number = ByteReader(cursor.key, at: key.count)
        record.cursor = try number.i64()
        all.append(record)
        count += 1
      }
      try cursor.check()
    }
    return all.sorted { $0.cursor < $1.cursor }.suffix(query.limit)
  }

  func remove(_ device: ResourceKey) throws {
    for series in DeviceRecord.Series.allCases { try trim(Self.key(device, series), to: 0, before: nil) }
  }

  /// Removes what is too old, and what exceeds a share that has shrunk.
  func sweep(now: Timestamp) async throws {
    for series in Array(sizes.keys) {
      try trim(series, to: retention.seriesBytes(among: sizes.count), before: now + (.zero - retention.age))
      await Task.yield()
    }
  }

  private func trim(_ series: [UInt8], to limit: Int, before: Timestamp?) throws {
    guard let store = opened, var size = sizes[series] else { return }
    var batch = WriteBatch(store.database)
    var cursor = try Cursor(store.database, store.records, from: series, to: series + [0xFF], fillsCache: false)
    while cursor.next() {
      let (key, value) = (cursor.key, cursor.value)
      var reader = ByteReader(value)
      let at = Timestamp(milliseconds: try reader.i64())
      guard size > limit || at < before ?? at else { break }
      batch.delete(store.records, key)
      size -= key.count + value.count
    }
    try cursor.check()
    guard !batch.isEmpty else { return }
    if size > 0 { batch.put(store.sizes, series, Self.bytes(Int64(size))) } else { batch.delete(store.sizes, series) }
    try store.database.write(batch, synced: false)
    sizes[series] = size > 0 ? size : nil
  }

  func checkpoint(to folder: String) throws { if Files.exists(path) { try open().database.checkpoint(to: folder) } }

  private func open() throws -> Opened {
    if let opened { return opened }
    guard !isClosed else { throw APIError(.unavailable, "the daemon is stopping") }
    try Files.makeDirectories(path, mode: 0o700)
    guard DiskSpace(at: path)?.isFull != true else { throw APIError(.storageFull, "the disk is full") }
    var options = DatabaseOptions(columnFamilies: ["sizes"])
    (options.blockCacheBytes, options.writeBufferTotalBytes) = (8 << 20, 16 << 20)
    let database = try Database(path: path, options: options)
    let store = Opened(
      database: database, records: try database.columnFamily("default"), sizes: try database.columnFamily("sizes"))
    cursorAtOpening = try readSizes(store)
    opened = store
    return store
  }

  private static func key(_ device: ResourceKey, _ series: DeviceRecord.Series) -> [UInt8] {
    Array("\(device.owner)\0\(device.name)\0".utf8) + series.rawValue.utf8.prefix(1)
  }

  private static func bytes(_ number: Int64) -> [UInt8] { withUnsafeBytes(of: number.bigEndian) { Array($0) } }
}
