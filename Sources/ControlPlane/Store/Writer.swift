import Model

/// The only writer of the database: a thread that takes all waiting requests, applies them one after the other, and
/// makes them durable with one synced write (group commit). The next group gathers while the disk works, so the more
/// concurrent writers there are, the fewer syncs each one costs. With many, a ``Committer`` writes one group while this
/// thread plans the next.
final class Writer: Sendable {
  typealias Reply = @Sendable (Result<[WriteOutcome], StoreError>) -> Void

  enum Request: Sendable {
    case transaction([Write], StoreQuota?, Reply)
    /// Remove changes up to the revision from the log.
    case compact(upTo: Int64, Reply)
    /// Read the current use of an owner.
    case use(owner: String, @Sendable (Result<QuotaAmounts, StoreError>) -> Void)
    /// The caller that gets a start reads what the owner has stored, and passes on the result.
    case beginCount(owner: String, @Sendable (Result<OwnerUse.Start?, StoreError>) -> Void)
    case endCount(owner: String, OwnerUse.Start, found: QuotaAmounts)
    case cache(@Sendable (any StoreCache) throws(StoreError) -> Void, Reply)
    /// The committer has written its group.
    case wake

    var needsAllWritten: Bool {
      switch self {
      case .transaction, .wake: false
      case .compact, .use, .beginCount, .endCount, .cache: true
      }
    }

    func fail(_ error: StoreError) {
      switch self {
      case .transaction(_, _, let reply), .compact(_, let reply), .cache(_, let reply): reply(.failure(error))
      case .use(_, let reply): reply(.failure(error))
      case .beginCount(_, let reply): reply(.failure(error))
      case .endCount, .wake: break
      }
    }
  }

  private let queue = BlockingQueue<Request>(countMax: StoreLimits.queuedWritesMax)
  private let ended = BlockingQueue<Void>(countMax: 1)

  init(_ state: WriterState) {
    // If the queue is full or closed, the thread does not wait for it.
    state.wake = { [queue] in _ = queue.append(.wake) }
    // Ownership of the state moves to the thread; nothing else refers to it.
    nonisolated(unsafe) let owned = state
    startThread("store-writer") { [queue, ended] in
      // Callers whose writes were just made durable are about to send more: waiting for about as many as before saves
      // them a sync of their own. A lone writer never waits.
      var hoped = 1
      while let requests = queue.take(
        max: StoreLimits.groupRequestsMax, hoped: hoped, patience: StoreLimits.gatheringNanosecondsMax)
      {
        owned.commit(requests)
        hoped = owned.isCommitting ? 1 : requests.count
      }
      owned.writeAll()
      _ = ended.append(())
    }
  }

  func submit(_ request: Request) {
    switch queue.append(request) {
    case .appended: break
    case .full: request.fail(.overloaded)
    case .closed: request.fail(.closed)
    }
  }

  /// Finishes queued requests, then ends the thread.
  func close() {
    queue.close()
    _ = ended.take(max: 1)
    ended.close()
  }
}
