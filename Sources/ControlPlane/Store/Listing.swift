import Bytes
import Model
import RocksDB

/// One page of a list.
public struct ResourcePage: Sendable {
  /// Ordered by owner, then name (by bytes).
  public var items: [Resource]
  /// The store's revision when the first page was read: watching from here misses no change to any page.
  public var revision: Int64
  /// The token for the next page; `nil` at the end.
  public var `continue`: String?
  /// Encoded bytes of the items.
  public internal(set) var byteCount = 0

  public init(items: [Resource], revision: Int64, continue: String?) {
    self.items = items
    self.revision = revision
    self.continue = `continue`
  }
}

extension ResourceStore {
  /// - Throws: `notFound`.
  public func get(_ key: ResourceKey) async throws(StoreError) -> Resource {
    guard let resource = try engine.resource(key) else { throw .notFound(key) }
    return resource
  }

  /// The resource; `nil` when it does not exist.
  public func find(_ key: ResourceKey) async throws(StoreError) -> Resource? { try engine.resource(key) }

  /// Lists the resources of a kind, of one owner or of all, at one point in time.
  ///
  /// - Parameters:
  ///   - limit: items per page, at least 1; a page ends earlier when its items are large
  ///     (``StoreLimits/pageBytesMax``). `nil` returns everything in one page.
  ///   - continue: the ``ResourcePage/continue`` of the previous page; all other parameters must be the same.
  /// - Throws: `invalid` for a `continue` that is not from such a list.
  public func list(
    kind: String, owner: String? = nil, selector: LabelSelector? = nil, limit: Int? = nil, continue: String? = nil
  ) async throws(StoreError) -> ResourcePage {
    let query = ListQuery(kind: kind, owner: owner, selector: selector)
    let start = try `continue`.map { text throws(StoreError) in try ListPosition(text, query) }
    let engine = engine
    return try await pool.run(for: owner) { () throws(StoreError) in
      try query.page(engine, limit: limit.map { max(1, $0) }, after: start)
    }
  }

  /// The few resources of a kind, of all owners, that pass a prefilter.
  public func all(kind: String, passing prefilter: ResourcePrefilter) async throws(StoreError) -> [Resource] {
    let query = ListQuery(kind: kind, prefilter: prefilter)
    let engine = engine
    return try await pool.run(for: nil) { () throws(StoreError) in try query.page(engine, limit: nil, after: nil).items
    }
  }

  /// The keys of the resources of a kind that are inside another resource, at every depth, except those being deleted.
  public func keys(of kind: String, inside outer: ResourceKey) async throws(StoreError) -> [ResourceKey] {
    try await map(kind, inside: outer) { $0.isDeleting ? nil : $0.key }
  }

  /// The resources of a kind that are inside `outer`, at every depth, including those that are being deleted.
  ///
  /// Their names begin with that of `outer`. The parts of another workload are left out even if theirs do too, as the
  /// replicas of the pod `shop/db` do for the pod `shop`.
  public func all(kind: String, inside outer: ResourceKey) async throws(StoreError) -> [Resource] {
    try await map(kind, inside: outer) { $0 }
  }

  private func map<Value: Sendable>(
    _ kind: String, inside outer: ResourceKey, _ transform: @escaping @Sendable (Resource) -> Value?
  ) async throws(StoreError) -> [Value] {
    let engine = engine
    let kinds = kinds
    return try await pool.run(for: outer.owner) { () throws(StoreError) in
      let prefix = StoreKeys.tuple(outer.owner, kind) + outer.name.utf8 + "/".utf8
      var cursor = try stored { () throws(RocksError) in
        try Cursor(engine.database, engine.keys.resources, from: prefix, to: StoreKeys.end(ofPrefix: prefix))
      }
      var values: [Value] = []
      while cursor.next() {
        let resource = try Engine.decode(cursor.value, "a resource of kind \(kind)")
        let isForeign = try kinds.isPartOfOtherWorkload(resource, than: outer) { key throws(StoreError) in
          try engine.resource(key)
        }
        if !isForeign, let value = transform(resource) { values.append(value) }
      }
      do throws(RocksError) { try cursor.check() } catch { throw StoreError(error) }
      return values
    }
  }
}

/// The parameters of a list, and the key range that contains its results.
struct ListQuery: Sendable {
  var kind: String
  var owner: String?
  var selector: LabelSelector?
  var prefilter: ResourcePrefilter?

  /// Identifies the parameters, so that a token cannot be used with another list.
  var checksum: UInt32 {
    CRC32C.checksum(Array("\(kind)\u{0}\(owner ?? "\u{1}")\u{0}\(selector.map { "\($0.terms)" } ?? "")".utf8))
  }

  private func column(_ keys: StoreKeys) -> (family: ColumnFamily, prefix: [UInt8], isIndex: Bool) {
    let equality = selector?.terms.lazy.compactMap { term -> (String, String)? in
      if case .equals(let name, let value) = term { (name, value) } else { nil }
    }.first
    switch (equality, owner) {
    case (.some((let name, let value)), nil): return (keys.labels, StoreKeys.tuple(kind, name, value), true)
    case (.some((let name, let value)), .some(let owner)):
      return (keys.labels, StoreKeys.tuple(kind, name, value, owner), true)
    case (nil, .some(let owner)): return (keys.resources, StoreKeys.tuple(owner, kind), false)
    case (nil, nil): return (keys.kinds, StoreKeys.tuple(kind), true)
    }
  }

  func page(_ engine: Engine, limit: Int?, after start: ListPosition?) throws(StoreError) -> ResourcePage {
    let snapshot = try stored { () throws(RocksError) in try engine.database.snapshot() }
    let revision: Int64
    if let start { revision = start.revision } else { revision = try engine.revision(at: snapshot) }
    let (family, prefix, isIndex) = column(engine.keys)
    var lower = prefix
    if let start {
      // In all four ranges, the prefix is followed by the owner (unless it is in the prefix) and the name.
      lower += (owner == nil ? StoreKeys.tuple(start.owner) : []) + StoreKeys.tuple(start.name) + [0]
    }
    var cursor = try stored { () throws(RocksError) in
      try Cursor(engine.database, family, from: lower, to: StoreKeys.end(ofPrefix: prefix), at: snapshot)
    }
    // The index of kinds has an owner's resources in their stored order, and a step costs far less than a lookup.
    let isInStoredOrder = family == engine.keys.kinds
    var neighbours: Cursor?
    func walk(to key: ResourceKey) throws(RocksError) -> [UInt8]? {
      let wanted = StoreKeys.resource(key)
      if neighbours?.next() == true, neighbours?.key == wanted { return neighbours?.value }
      let end = StoreKeys.end(ofPrefix: StoreKeys.tuple(key.owner, kind))
      neighbours = try Cursor(engine.database, engine.keys.resources, from: wanted, to: end, at: snapshot)
      if neighbours?.next() == true, neighbours?.key == wanted { return neighbours?.value }
      try neighbours?.check()
      return nil
    }
    var page = ResourcePage(items: [], revision: revision, continue: nil)
    var last: ResourceKey?
    var readBytes = 0
    while cursor.next() {
      if limit != nil, let last,
        page.byteCount >= StoreLimits.pageBytesMax || readBytes >= StoreLimits.pageScanBytesMax
      {
        page.continue = ListPosition(revision, last).text(self)
        return page
      }
      let bytes: [UInt8]
      if isIndex {
        guard let parts = StoreKeys.parts(cursor.key), parts.count >= 3 else { throw .corrupted("a key of an index") }
        let key = ResourceKey(owner: parts[parts.count - 2], kind: kind, name: parts[parts.count - 1])
        let found =
          try isInStoredOrder
          ? stored { () throws(RocksError) in try walk(to: key) } : engine.bytes(of: key, at: snapshot)
        guard let found else { throw .corrupted("an index refers to \(key), which does not exist") }
        bytes = found
      } else {
        bytes = cursor.value
      }
      // What the prefilter cannot read is decoded, which reports the damage.
      if let prefilter, (try? prefilter.passes(bytes)) == false { continue }
      let resource = try Engine.decode(bytes, "a resource of kind \(kind)")
      readBytes += bytes.count
      if selector?.matches(resource.metadata.labels) ?? true {
        if let limit, page.items.count == limit {
          page.continue = last.map { ListPosition(revision, $0).text(self) }
          return page
        }
        page.items.append(resource)
        page.byteCount += bytes.count
      }
      last = resource.key
    }
    do { try cursor.check() } catch { throw StoreError(error) }
    return page
  }
}

/// Where a list continues: the revision of its first page and the last resource that was read.
struct ListPosition: Sendable {
  var revision: Int64
  var owner: String
  var name: String

  init(_ revision: Int64, _ key: ResourceKey) {
    self.revision = revision
    owner = key.owner
    name = key.name
  }

  func text(_ query: ListQuery) -> String {
    var writer = ByteWriter()
    writer.bytes += StoreKeys.bigEndian(query.checksum)
    writer.signed(revision)
    writer.string(owner)
    writer.string(name)
    return Hex.encode(writer.bytes)
  }

  init(_ text: String, _ query: ListQuery) throws(StoreError) {
    let problem = StoreError.invalid(
      field: "continue", problem: "does not belong to this list", accepted: "the value from the previous page")
    guard text.utf8.count <= 4096, let bytes = try? Hex.decode(text), bytes.count > 4,
      StoreKeys.version(Array(bytes[..<4])) == query.checksum
    else { throw problem }
    do {
      var reader = ByteReader(bytes, from: 4)
      revision = try reader.signed()
      owner = try reader.string()
      name = try reader.string()
      try reader.end()
    } catch { throw problem }
  }
}
