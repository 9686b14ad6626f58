import Synchronization

/// Elects one leader: whoever has created a key, for as long as its lease lasts.
public struct EtcdElection: Sendable {
  private let client: EtcdClient
  private let key: [UInt8]
  private let ttl: Duration

  /// - Parameter ttl: how long a leader that died keeps its place; whole seconds.
  public init(_ client: EtcdClient, key: String, ttl: Duration = .seconds(5)) {
    (self.client, self.key, self.ttl) = (client, Array(key.utf8), ttl)
  }

  /// Returns when this process leads, however long that takes and etcd is away.
  ///
  /// - Parameter value: what observers see, such as the leader's address.
  /// - Throws: `cancelled`, `refused`.
  public func campaign(_ value: [UInt8]) async throws(EtcdError) -> EtcdLeadership {
    while true {
      try await client.wait(for: key) { $0 == nil }
      do {
        if let leadership = try await attempt(value) { return leadership }
      } catch {
        switch error {
        case .unavailable, .leaseExpired, .noSpace: try await client.pause(.milliseconds(500))
        default: throw error
        }
      }
    }
  }

  /// Leads if nobody does; does not wait for another leader to go.
  public func attempt(_ value: [UInt8]) async throws(EtcdError) -> EtcdLeadership? {
    let lease = try await EtcdLease(client, ttl: ttl)
    let result = await Result { () async throws(EtcdError) in
      try await client.txn(if: [.absent(.key(key))], then: [.put(key, value, lease: lease.id)], else: [.get(.key(key))])
    }
    if case .success(let answer) = result, answer.succeeded || answer.found(0).first?.lease == lease.id, lease.isHeld {
      return EtcdLeadership(client: client, key: key, lease: lease)
    }
    // In a task of its own, since this one may have been cancelled.
    await Task { await lease.revoke() }.value
    _ = try result.get()
    return nil
  }

  /// The leader's value; `nil` while nobody leads.
  public func leader() async throws(EtcdError) -> [UInt8]? { try await client.get(key)?.value }

  /// The leader's value now, and whenever another one leads; `nil` while nobody does. Silent while etcd is away.
  public func observe() -> AsyncStream<[UInt8]?> {
    let (stream, continuation) = AsyncStream.makeStream(of: [UInt8]?.self, bufferingPolicy: .bufferingNewest(1))
    let task = Task(executorPreference: client.loop) {
      let last = Mutex<Int64?>(nil)
      repeat {
        // A refusal is tried again, since permissions can be mended.
        try? await client.wait(for: key) { found in
          let lease = found?.lease ?? 0
          if last.withLock({ exchange(&$0, with: lease) }) != lease { continuation.yield(found?.value) }
          return false
        }
      } while (try? await client.pause(.seconds(1))) != nil
      continuation.finish()
    }
    continuation.onTermination = { _ in task.cancel() }
    return stream
  }
}

/// A won election. It lasts until it is lost or resigned, whether or not this value is kept.
public struct EtcdLeadership: Sendable {
  let client: EtcdClient
  public let key: [UInt8]
  public let lease: EtcdLease

  /// The condition for a transaction that only the leader may make.
  public var condition: EtcdV3.Compare { .leased(key, by: lease.id) }

  /// By the local monotonic clock. Once false, it stays so.
  public var isHeld: Bool { lease.isHeld }

  /// Returns when the lease can no longer be guaranteed, when the key is gone, after `resign`, or when the task is
  /// cancelled. A stalled etcd can end a lease early, so only ``condition`` is sure to keep out a former leader.
  public func lost() async {
    await withTaskGroup { group in
      group.addTask { await lease.lost() }
      group.addTask {
        // If the key cannot be watched, the clock decides alone.
        guard (try? await client.wait(for: key) { $0?.lease != lease.id }) != nil else { return await lease.lost() }
        lease.abandon()
      }
      await group.next()
      group.cancelAll()
    }
  }

  /// Lets another one lead at once.
  public func resign() async { await lease.revoke() }
}

extension Result where Success: Sendable {
  fileprivate init(_ body: () async throws(Failure) -> Success) async {
    do { self = .success(try await body()) } catch { self = .failure(error) }
  }
}
