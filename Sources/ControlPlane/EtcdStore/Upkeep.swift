import Etcd
import Logging
import Net
import Store

/// How much of the past stays in etcd.
struct Retention: Sendable {
  /// The log keeps this much, for daemons that were away and for watchers that come to a new one.
  var changes: Int64 = 10_000
  var bytes: Int64 = 32 << 20
  /// etcd's own history is compacted when this much was written, or after this time.
  var historyBytes: Int64 = 64 << 20
  var historyTime = Duration.seconds(300)
  var interval = Duration.seconds(2)

  /// Whether the log would still be long enough, by a factor, if it began after the position.
  func spares(_ position: LogPosition, head: LogPosition, factor: Double = 1) -> Bool {
    Double(head.revision - position.revision) >= Double(changes) * factor
      || Double(head.volume - position.volume) >= Double(bytes) * factor
  }
}

/// What every daemon does in the background. None of it is needed for a correct result.
extension EtcdStore {
  func startUpkeep(name: String, _ retention: Retention) async {
    if !isDown { await announce(name) }
    let tasks = [Task { await watch() }, Task { await tidy(name: name, retention) }]
    state.withLock { $0.tasks = tasks }
  }

  /// Applies the commits of others as they are made.
  private func watch() async {
    repeat {
      // Whatever fails here, `tidy` finds and reports.
      try? await client.watch(log.entries) { [self] events in
        (try? await events.isEmpty ? catchUp() : take(events)) != nil
      }
    } while (try? await client.pause(.milliseconds(100))) != nil
  }

  private func take(_ events: [EtcdV3.Event]) async throws {
    let entries = try events.compactMap { $0.kind == .put ? $0.kv : nil }.map { try LogEntry(decoding: $0.value) }
    guard let last = entries.last?.position, last.revision > state.withLock({ $0.position?.revision }) ?? 0 else {
      return
    }
    try await withCache { [self] (cache) throws(StoreError) in
      if let position = cache.logPosition {
        let new = entries.filter { $0.position.revision > position.revision }
        if new.isEmpty { return }
        if new.continuing(position).count == new.count, new.allSatisfy({ $0.partCount == 0 }) {
          return try apply(try new.changes(), upTo: last, to: cache)
        }
      }
      try follow(cache)
    }
  }

  /// Lets a migration see that this daemon runs. A full etcd grants no lease, which must not stop the daemon.
  private func announce(_ name: String) async {
    guard state.withLock({ $0.presence?.isHeld }) != true, let lease = try? await EtcdLease(client, ttl: .seconds(10))
    else { return }
    let key = log.daemons.start + EtcdLog.digits(lease.id.magnitude)
    guard (try? await client.txn(then: [.put(key, Array(name.utf8), lease: lease.id)])) != nil else {
      return await lease.revoke()
    }
    state.withLock { $0.presence = lease }
  }

  private func tidy(name: String, _ retention: Retention) async {
    var mark: (revision: Int64, volume: Int64, at: MonotonicInstant)?
    var isFailing = false
    while (try? await client.pause(retention.interval)) != nil {
      do {
        try await catchUp()
        await announce(name)
        guard let head = state.withLock({ $0.position }) else { continue }
        if mark.map({ head.volume - $0.volume >= retention.historyBytes || .now > $0.at + retention.historyTime })
          ?? true
        {
          // To the previous mark, so that reads which are under way keep their revision.
          let revision = try await client.range(.key(log.head)).header?.revision ?? 0
          if let last = exchange(&mark, with: (revision, head.volume, .now)) {
            try await client.compact(to: last.revision)
          }
        }
        while try await log.trim(head: head, retention) {}
        if exchange(&isFailing, with: false) { logger.info("the store in etcd works again") }
      } catch {
        guard !Task.isCancelled, !exchange(&isFailing, with: true) else { continue }
        logger.warning("cannot follow or trim the store in etcd", ["error": .init(error)])
      }
    }
  }
}

extension EtcdLog {
  /// Applies the oldest entries to `resources/` and deletes them.
  ///
  /// Every step rewrites the base and is conditional on it, so that of two daemons one gives up. Resources that are
  /// ahead of the base after an interruption do no harm: their entries are still there, and are applied again.
  /// - Returns: whether there may be more to do.
  func trim(head: LogPosition, _ retention: Retention) async throws -> Bool {
    guard let found = try await client.get(base) else { throw missing }
    let start = try LogPosition(decoding: found.value)
    guard retention.spares(start, head: head, factor: 1.1) else { return false }
    let old = try await entries(after: start, bytesMax: 2 << 20).prefix { retention.spares($0.previous, head: head) }
    guard let end = old.last?.position else { return false }
    var changed: [[UInt8]: [UInt8]?] = [:]
    for item in try Array(old).changes() {
      changed[item.key] = .some(item.change.type == .deleted ? nil : item.resource)
    }
    let finish: [EtcdV3.RequestOp] = [
      .put(base, end.bytes), .delete(EtcdKeys(from: entries.start, to: entry(after: end))),
      .delete(EtcdKeys(from: parts.start, to: parts(after: end))),
    ]
    var revision = found.modRevision
    for writes in batches(changed).map({ $0 + [.put(base, start.bytes)] }) + [finish] {
      let answer = try await client.txn(if: [.modified(base, at: revision), .holds(base, start.bytes)], then: writes)
      guard answer.succeeded else { return false }
      revision = answer.revision
    }
    return true
  }
}
