import Etcd
import Net
import Store

/// The commit of one group, on the writer's thread.
///
/// A commit is conditional on the head, so it can be sent any number of times and is made at most once. It is planned
/// again only when the head has moved: then the log tells whether it was made, and it no longer can be.
///
/// A writer that misses draws a ticket, and nobody commits before the holder of an older one. Tickets only decide who is
/// next; losing one costs time, never a write.
struct Commit {
  /// A ticket that is not renewed for this long is taken for that of a dead writer.
  private static let ticketLife = Duration.seconds(1)
  /// For this long after etcd has failed a commit, others fail at once, so that a long queue does not wait group by group.
  private static let outageTime = Duration.milliseconds(200)

  private let store: EtcdStore
  private let log: EtcdLog
  private let cache: any StoreCache
  private let ticketKey: [UInt8]
  /// etcd's revision when the ticket was drawn.
  private var ticket: Int64?
  private var renewal: Task<Void, Never>?

  init(_ store: EtcdStore, _ cache: any StoreCache) {
    (self.store, self.cache, log) = (store, cache, store.log)
    ticketKey = log.queue.start + EtcdLog.digits(UInt64.random(in: 0 ... .max))
  }

  mutating func run(_ plan: () -> [EncodedChange]) throws(StoreError) {
    if let outage = store.state.withLock({ $0.outage }), MonotonicInstant.now < outage.at + Self.outageTime {
      throw .unavailable(outage.reason)
    }
    defer {
      renewal?.cancel()
      if ticket != nil { discard(.key(ticketKey)) }
    }
    let deadline = MonotonicInstant.now + log.client.configuration.timeout * 3
    var isCurrent = false
    while true {
      let (position, changes) = (cache.logPosition, plan())
      if let position, !changes.isEmpty {
        if try append(changes, after: position, by: deadline) { return }
      } else {
        // A rejection, too, must rest on everything that was acknowledged before.
        if isCurrent { return }
        try store.follow(cache)
        if cache.logPosition == position { return }
      }
      isCurrent = true
    }
  }

  /// - Returns: false if another commit came first; the cache has it then.
  private mutating func append(
    _ changes: [EncodedChange], after position: LogPosition, by deadline: MonotonicInstant
  ) throws(StoreError) -> Bool {
    guard MonotonicInstant.now < deadline else { throw .overloaded }
    let entry = LogEntry(changes, after: position)
    var isInDoubt = false
    repeat {
      var refusal: StoreError?
      var isSent = false
      let failovers = log.client.failoverCount
      do { isSent = try send(entry, refusal: &refusal) } catch {
        // etcd makes the write that reaches its quota, and reports an error for it.
        guard case .storageFull = error else { throw Self.unknown(error) }
        (refusal, isInDoubt) = (error, true)
      }
      if log.client.failoverCount != failovers { isInDoubt = true }
      do {
        if isSent {
          try store.apply(changes, upTo: entry.position, to: cache)
          return true
        }
        if refusal == nil { try awaitTurn(by: deadline) }
        switch try store.follow(cache, lookingFor: entry.position) {
        case .made: return true
        case .unknown where isInDoubt: throw StoreError.unavailable("this daemon was far behind")
        case .unknown, .absent: break
        }
      } catch { throw Self.unknown(StoreError(etcd: error)) }
      if let refusal { throw refusal }
    } while cache.logPosition == position
    if entry.body.count > LogEntry.partBytesMax { discard(log.parts(of: entry)) }
    return false
  }

  private static func unknown(_ error: StoreError) -> StoreError {
    let reason = if case .unavailable(let text) = error { text } else { error.description }
    return .unavailable("\(reason); the write may or may not have been made")
  }

  /// Stages the parts and commits, or draws a ticket.
  ///
  /// - Parameter refusal: set if no turn will help.
  private mutating func send(_ entry: LogEntry, refusal: inout StoreError?) throws(StoreError) -> Bool {
    let fence = store.state.withLock { $0.fence }
    let turn = ticket.map { EtcdV3.Compare.created(log.queue, after: $0 - 1) } ?? .absent(log.queue)
    let conditions = [.holds(log.head, entry.previous.bytes), turn] + (fence.map { [$0.condition] } ?? [])
    let miss: [EtcdV3.RequestOp] =
      [.put(ticketKey, []), .get(.key(ticketKey))] + (fence.map { [.get(.key($0.key))] } ?? [])
    let (value, parts) = entry.encoded()
    for step in 0...parts.count {
      let writes: [EtcdV3.RequestOp] =
        step < parts.count
        ? [.put(log.parts(of: entry).start + EtcdLog.digits(step), Array(parts[step]))]
        : [.put(log.entry(after: entry.previous), value), .put(log.head, entry.position.bytes)]
          + (ticket == nil ? [] : [.delete(.key(ticketKey))])
      let answer = try store.blocking { [log] in try await log.client.txn(if: conditions, then: writes, else: miss) }
      if answer.succeeded { continue }
      ticket = answer.found(1).first?.createRevision
      if renewal == nil { renewal = renew() }
      if let fence, answer.found(2).first?.lease != fence.lease.id {
        refusal = .unavailable("this daemon is no longer the leader")
      }
      return false
    }
    ticket = nil
    return true
  }

  /// Returns when no ticket is older than this writer's.
  private func awaitTurn(by deadline: MonotonicInstant) throws(StoreError) {
    try store.blocking { [log, ticket] in
      var since: [Int64: MonotonicInstant] = [:]
      var pause = Duration.microseconds(500)
      while MonotonicInstant.now < deadline {
        let older = try await log.client.range(log.queue).kvs.filter { $0.createRevision < ticket ?? 0 }
        if older.isEmpty { return }
        for other in older {
          let seen = since[other.modRevision] ?? .now
          since[other.modRevision] = seen
          guard MonotonicInstant.now > seen + Self.ticketLife else { continue }
          try await log.client.txn(if: [.modified(other.key, at: other.modRevision)], then: [.delete(.key(other.key))])
        }
        try await log.client.pause(pause)
        pause = min(pause * 1.5, .milliseconds(20))
      }
      throw StoreError.unavailable("other daemons kept etcd busy")
    }
  }

  /// Keeps the ticket while this writer plans or stages a large group, but not for ever if its thread is stuck.
  private func renew() -> Task<Void, Never> {
    let end = MonotonicInstant.now + log.client.configuration.timeout * 2
    return Task(executorPreference: log.client.loop) { [client = log.client, ticketKey] in
      while (try? await client.pause(Self.ticketLife / 4)) != nil, MonotonicInstant.now < end {
        _ = try? await client.txn(if: [.created(.key(ticketKey), after: 0)], then: [.put(ticketKey, [])])
      }
    }
  }

  /// If this fails, other writers remove the ticket, and the trimming of the log removes the parts.
  private func discard(_ keys: EtcdKeys) {
    Task(executorPreference: log.client.loop) { [client = log.client] in
      _ = try? await client.txn(then: [.delete(keys)])
    }
  }
}
