import Dispatch
import Etcd
import Logging
import Model
import Net
import Store
import Synchronization

extension ResourceStore {
  /// `nil` unless the resources are in etcd.
  public var etcd: EtcdStore? { shared as? EtcdStore }

  /// From now on etcd accepts a write of this store only while the election's key belongs to this leadership; others
  /// fail with `unavailable`. `nil` lifts that.
  public func fence(_ leadership: EtcdLeadership?) { etcd?.state.withLock { $0.fence = leadership } }
}

/// Keeps the resources of several daemons in etcd, as a log of commits that each daemon applies to its cache.
///
/// Only the store's writer thread changes the cache, so what it reads from etcd is never older than the cache.
public final class EtcdStore: SharedStore {
  struct State {
    /// Of the cache.
    var position: LogPosition?
    var queue: CacheQueue?
    var fence: EtcdLeadership?
    /// When a commit last gave up on etcd, and why.
    var outage: (at: MonotonicInstant, reason: String)?
    /// Callers of `catchUp` that wait for the next read of the head.
    var readers: [CheckedContinuation<Result<Void, StoreError>, Never>] = []
    var isReading = false
    var isDown = false
    var tasks: [Task<Void, Never>] = []
    var presence: EtcdLease?
    var beforeGoingBack: (@Sendable () -> Void)?
  }

  public let client: EtcdClient
  /// Ends with a slash. The store uses only the keys below `PREFIXstore/`.
  public var prefix: String { log.prefix }
  let log: EtcdLog
  let logger = Logger("etcd")
  let state = Mutex(State())

  private static let readBytesMax = 8 << 20

  init(_ settings: EtcdSettings) throws(EtcdError) {
    client = try EtcdClient(settings.client)
    log = EtcdLog(client: client, prefix: settings.prefix)
  }

  /// - Parameter action: called when etcd may have been restored, before the cache loses what etcd no longer has.
  public func beforeGoingBack(_ action: @escaping @Sendable () -> Void) {
    state.withLock { $0.beforeGoingBack = action }
  }

  public func close() {
    let (tasks, presence) = state.withLock { state in
      state.queue = nil
      return (exchange(&state.tasks, with: []), state.presence.take())
    }
    for task in tasks { task.cancel() }
    if let presence { try? blocking { await presence.revoke() } }
    client.close()
  }

  public func commit(_ cache: any StoreCache, plan: () -> [EncodedChange]) throws(StoreError) {
    var commit = Commit(self, cache)
    try commit.run(plan)
  }

  // MARK: Reads

  /// Whether etcd has failed to answer the last ``catchUp()``, which a daemon calls every few seconds.
  public var isDown: Bool { state.withLock { $0.isDown } }

  /// Returns the store's revision in the member in use, which needs no quorum for that, or `nil` if it has no store.
  public func revisionWithoutQuorum() async throws -> Int64? {
    try await client.getWithoutQuorum(log.head).map { try LogPosition(decoding: $0.value).revision }
  }

  public func catchUp() async throws(StoreError) {
    let result = await withCheckedContinuation { continuation in
      let isFirst = state.withLock { state in
        state.readers.append(continuation)
        return !exchange(&state.isReading, with: true)
      }
      if isFirst { Task(executorPreference: client.loop) { await self.serveReaders() } }
    }
    try result.get()
  }

  /// A read only serves those who came before it began; its failure also those who would wait as long again.
  private func serveReaders() async {
    while true {
      let readers = state.withLock { state in
        state.isReading = !state.readers.isEmpty
        return exchange(&state.readers, with: [])
      }
      guard !readers.isEmpty else { return }
      do {
        try await reachHead()
        state.withLock { $0.isDown = false }
        for reader in readers { reader.resume(returning: .success(())) }
      } catch {
        if case EtcdError.unavailable = error { state.withLock { $0.isDown = true } }
        let late = state.withLock { exchange(&$0.readers, with: []) }
        for reader in readers + late { reader.resume(returning: .failure(StoreError(etcd: error))) }
      }
    }
  }

  private func reachHead() async throws {
    let before = state.withLock { $0.position }
    guard let head = try await log.position(log.head) else { throw log.missing }
    // A cache that was behind the head and is not now has read from this etcd meanwhile.
    let isReached: @Sendable () -> Bool = { [self] in
      guard let before, let now = state.withLock({ $0.position }) else { return false }
      return before == head || (before.revision < head.revision && now.revision >= head.revision)
    }
    guard !isReached() else { return }
    try await withCache { [self] (cache) throws(StoreError) in if !isReached() { try follow(cache) } }
  }

  func withCache(_ body: @escaping @Sendable (any StoreCache) throws(StoreError) -> Void) async throws(StoreError) {
    guard let queue = state.withLock({ $0.queue }) else { throw .closed }
    try await queue.run(body)
  }

  // MARK: The cache; on the writer's thread

  /// What the log says about a commit.
  enum Finding {
    case made, absent
    /// That part of the log has been trimmed.
    case unknown
  }

  /// Brings the cache up to date.
  @discardableResult
  func follow(_ cache: any StoreCache, lookingFor sought: LogPosition? = nil) throws(StoreError) -> Finding {
    guard let head = try blocking({ [log] in try await log.position(log.head) }) else { throw log.missing }
    var isMade = false
    var position = cache.logPosition
    state.withLock { $0.position = position }
    while let start = position, start.revision < head.revision {
      let entries = try blocking { [log] in try await log.entries(after: start, bytesMax: Self.readBytesMax) }
      guard let last = entries.last else { break }
      isMade = isMade || entries.contains { $0.position == sought }
      do { try apply(try entries.changes(), upTo: last.position, to: cache) } catch {
        guard case .corrupted = error else { throw error }
        break
      }
      if last.position.revision >= head.revision { return isMade ? .made : .absent }
      position = last.position
    }
    guard position != head else { return .absent }
    let snapshot = try load(cache)
    if isMade || snapshot.base == sought || snapshot.entries.contains(where: { $0.position == sought }) { return .made }
    return snapshot.base.revision <= sought?.revision ?? 0 ? .absent : .unknown
  }

  func apply(_ changes: [EncodedChange], upTo position: LogPosition, to cache: any StoreCache) throws(StoreError) {
    try cache.apply(changes, position: position.bytes)
    state.withLock { $0.position = position }
  }

  private func load(_ cache: any StoreCache) throws(StoreError) -> EtcdLog.Snapshot {
    let snapshot = try blocking { [log] in try await log.snapshot() }
    let (contents, history) = try snapshot.resolved()
    let old = cache.logPosition
    if old != nil { state.withLock { $0.beforeGoingBack }?() }
    // Watchers may hold revisions that meant other changes here, and must not resume from them.
    let overlaps = old.map { $0.revision > snapshot.base.revision } ?? false
    try cache.replace(
      resources: contents.resources.values, history: overlaps ? [] : history, revision: contents.revision,
      position: snapshot.head.bytes)
    state.withLock { $0.position = snapshot.head }
    if let old {
      logger.warning(
        "loaded all resources again: the log in etcd does not continue the cache",
        ["cache": .string("\(old.revision)"), "etcd": .string("\(contents.revision)")])
    }
    return snapshot
  }

  /// Waits for calls of etcd. They run on the client's thread, so that they never wait for one of Swift's.
  func blocking<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) throws(StoreError) -> Value {
    let result = Mutex<Result<Value, StoreError>>(.failure(.closed))
    let done = DispatchSemaphore(value: 0)
    Task(executorPreference: client.loop) {
      do {
        let value = try await body()
        result.withLock { $0 = .success(value) }
      } catch {
        if case EtcdError.unavailable = error { self.state.withLock { $0.outage = (.now, "\(error)") } }
        result.withLock { $0 = .failure(StoreError(etcd: error)) }
      }
      done.signal()
    }
    done.wait()
    return try result.withLock { $0 }.get()
  }
}

extension StoreCache {
  /// `nil`: it needs a full load.
  var logPosition: LogPosition? { try? LogPosition(decoding: position) }
}
