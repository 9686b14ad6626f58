import Etcd
import Store

/// The keys of a store in etcd, and how they are read (docs/internals/store.md). The resources are those under
/// `resources/`, with the entries of the log applied to them.
struct EtcdLog: Sendable {
  let client: EtcdClient
  let prefix: String

  /// The position of the last commit. Every commit is conditional on it.
  var head: [UInt8] { key("head") }
  /// The position after which the log begins.
  var base: [UInt8] { key("base") }
  /// Exists while `resources/` is being filled from another store.
  var migration: [UInt8] { key("migration") }
  var resources: EtcdKeys { .prefix(key("resources/")) }
  var entries: EtcdKeys { .prefix(key("log/")) }
  var parts: EtcdKeys { .prefix(key("parts/")) }
  /// A ticket for each writer that waits for its turn.
  var queue: EtcdKeys { .prefix(key("queue/")) }
  /// The names of the daemons that have the store open.
  var daemons: EtcdKeys { .prefix(key("daemons/")) }

  private func key(_ name: String) -> [UInt8] { Array("\(prefix)store/\(name)".utf8) }

  /// Sorts as the number does.
  static func digits(_ number: some BinaryInteger) -> [UInt8] {
    let text = String(number, radix: 16).utf8
    return [UInt8](repeating: UInt8(ascii: "0"), count: 16 - text.count) + Array(text)
  }

  func entry(after position: LogPosition) -> [UInt8] { entries.start + Self.digits(position.revision + 1) }
  func parts(after position: LogPosition) -> [UInt8] { parts.start + Self.digits(position.revision + 1) }

  /// With the token, so that writers that stage at the same time keep apart.
  func parts(of entry: LogEntry) -> EtcdKeys {
    .prefix(parts(after: entry.previous) + "/".utf8 + Self.digits(entry.position.token) + "/".utf8)
  }

  // MARK: Reading. Not in transactions: etcd 3.4 refuses even those that only read once it has reached its quota.

  func position(_ key: [UInt8], at revision: Int64 = 0) async throws -> LogPosition? {
    try await client.range(.key(key), at: revision).kvs.first.map { try LogPosition(decoding: $0.value) }
  }

  /// Reads a range in pages.
  ///
  /// - Parameter bytesMax: no further page is read after this much.
  func read(_ keys: EtcdKeys, at revision: Int64 = 0, bytesMax: Int = .max) async throws -> [EtcdV3.KeyValue] {
    // So many of the largest values fit into a response. Pages grow, since etcd walks the whole range for each.
    let safeLimit = 32
    var (keys, limit, byteCount) = (keys, safeLimit, 0)
    var found: [EtcdV3.KeyValue] = []
    while byteCount < bytesMax {
      let page: EtcdV3.RangeResponse
      do { page = try await client.range(keys, limit: limit, at: revision) } catch {
        guard error == .tooLarge, limit > safeLimit else { throw error }
        limit = safeLimit
        continue
      }
      found += page.kvs
      guard page.more, let last = page.kvs.last else { break }
      keys.start = last.key + [0]
      let pageBytes = page.kvs.reduce(0) { $0 + $1.value.count }
      byteCount += pageBytes
      limit = pageBytes < 1 << 20 ? min(1024, limit * 4) : pageBytes > 8 << 20 ? safeLimit : limit
    }
    return found
  }

  /// The whole entries that continue a position; none if the log does not.
  func entries(after position: LogPosition, at revision: Int64 = 0, bytesMax: Int = .max) async throws -> [LogEntry] {
    let found = try await read(
      EtcdKeys(from: entry(after: position), to: entries.end), at: revision, bytesMax: bytesMax)
    var whole: [LogEntry] = []
    for var entry in try found.map({ try LogEntry(decoding: $0.value) }).continuing(position) {
      if entry.partCount > 0 {
        let parts = try await read(parts(of: entry), at: revision)
        guard parts.count == entry.partCount else { break }
        entry.body = parts.reduce(into: []) { $0 += $1.value } + entry.body
        entry.partCount = 0
      }
      whole.append(entry)
      if entry.position.volume - position.volume >= bytesMax { break }
    }
    return whole
  }

  /// The store at one revision of etcd.
  struct Snapshot: Sendable {
    var base: LogPosition
    var head: LogPosition
    var resources: [[UInt8]: [UInt8]]
    var entries: [LogEntry]

    func resolved() throws(StoreError) -> (contents: StoreContents, history: [EncodedChange]) {
      let history = try entries.changes()
      var resources = resources
      for item in history { resources[item.key] = item.change.type == .deleted ? nil : item.resource }
      return (StoreContents(revision: head.revision, resources: resources), history)
    }
  }

  func snapshot() async throws -> Snapshot {
    // etcd's history may be compacted meanwhile.
    for _ in 0..<3 { do { return try await snapshotOnce() } catch EtcdError.compacted {} }
    return try await snapshotOnce()
  }

  private func snapshotOnce() async throws -> Snapshot {
    let now = try await client.range(.key(head))
    guard let value = now.kvs.first?.value, let revision = now.header?.revision else { throw missing }
    let head = try LogPosition(decoding: value)
    guard let base = try await position(base, at: revision) else {
      throw StoreError.corrupted("etcd lacks the key base")
    }
    let entries = try await entries(after: base, at: revision)
    let end = entries.last?.position ?? base
    guard end == head else {
      throw StoreError.corrupted("the log in etcd ends at revision \(end.revision), not at \(head.revision)")
    }
    return Snapshot(base: base, head: head, resources: try await storedResources(at: revision), entries: entries)
  }

  func storedResources(at revision: Int64 = 0) async throws -> [[UInt8]: [UInt8]] {
    let length = resources.start.count
    return try await read(resources, at: revision).reduce(into: [:]) { $0[Array($1.key.dropFirst(length))] = $1.value }
  }

  /// An empty etcd is never loaded: all work would be removed as undeclared.
  var missing: StoreError {
    .unavailable("etcd has no store under \(prefix); restore it (docs/reference/etcd.md, Backup)")
  }

  // MARK: Writing

  /// Puts and deletions of resources (`nil`), in transactions that etcd accepts with its default flags.
  func batches(_ changed: some Sequence<(key: [UInt8], value: [UInt8]?)>) -> [[EtcdV3.RequestOp]] {
    let operationsMax = 120
    var batches: [[EtcdV3.RequestOp]] = []
    var byteCount = 0
    for (key, value) in changed {
      let key = resources.start + key
      let size = key.count + (value?.count ?? 0)
      if batches.last.map({ $0.count == operationsMax || byteCount + size > LogEntry.partBytesMax }) ?? true {
        batches.append([])
        byteCount = 0
      }
      batches[batches.count - 1].append(value.map { .put(key, $0) } ?? .delete(.key(key)))
      byteCount += size
    }
    return batches
  }
}

extension StoreError {
  init(etcd error: any Error) {
    switch error {
    case let error as StoreError: self = error
    case EtcdError.noSpace: self = .storageFull("\(EtcdError.noSpace)")
    default: self = .unavailable("\(error)")
    }
  }
}
