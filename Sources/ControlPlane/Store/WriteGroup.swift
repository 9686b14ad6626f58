import RocksDB

/// Transactions that become durable with one synced write, and their replies.
final class WriteGroup: @unchecked Sendable {
  // Sendable: the writer's thread does not change it while a ``Committer`` writes its batch.
  typealias Replies = [(Writer.Reply, Result<[WriteOutcome], StoreError>)]

  /// Whether the disk was nearly full when the group began.
  let isDiskFull: Bool
  var batch: WriteBatch
  var replies: Replies = []
  private(set) var changes: [Change] = []
  /// Of the encoded resources.
  private(set) var byteCount = 0
  /// The last revision that is no longer in the log after this write, if it compacts the log.
  var compacted: Int64?

  init(_ database: Database, isDiskFull: Bool) {
    self.isDiskFull = isDiskFull
    batch = WriteBatch(database)
  }

  /// Whether it is worth writing on another thread, while the next group is planned. That one is planned for the free
  /// space without this one, which therefore has to be small.
  var mayOverlap: Bool {
    replies.count >= StoreLimits.overlappingRequestsMin && byteCount <= StoreLimits.overlappingBytesMax
      && !changes.isEmpty && !isDiskFull
  }

  func add(_ writes: [PlannedWrite], to engine: Engine) {
    for write in writes {
      changes.append(engine.add(write, to: &batch))
      byteCount += write.bytes.count
    }
  }

  /// - Returns: `nil` when the batch is on disk.
  func write(to database: Database) -> StoreError? {
    guard !batch.isEmpty else { return nil }
    do { try database.write(batch, synced: true) } catch { return StoreError(error) }
    return nil
  }

  /// A failure replaces rejections too: the state on which they are based has not become durable.
  func reply(failure: StoreError?) {
    for (reply, result) in replies { reply(failure.map { .failure($0) } ?? result) }
  }
}

/// A thread that writes and publishes one group at a time.
final class Committer {
  private let groups = BlockingQueue<WriteGroup>(countMax: 1)
  private let failures = BlockingQueue<StoreError?>(countMax: 1)

  /// - Parameter wake: called on the thread after each group.
  init(_ database: Database, _ hub: ChangeHub, wake: @escaping @Sendable () -> Void) {
    startThread("store-commit") { [groups, failures] in
      while let group = groups.take(max: 1)?.first {
        let failure = group.write(to: database)
        // At once: a list already shows its revision, from which the client may go on to watch.
        if failure == nil { hub.publish(group.changes) }
        _ = failures.append(failure)
        wake()
      }
    }
  }

  deinit { groups.close() }

  /// Whether ``wait()`` would return at once.
  var isDone: Bool { !failures.isEmpty }

  func begin(_ group: WriteGroup) {
    let outcome = groups.append(group)
    precondition(outcome == .appended, "the group before was not waited for")
  }

  /// - Returns: `nil` when the group is on disk.
  func wait() -> StoreError? {
    guard let outcomes = failures.take(max: 1) else { preconditionFailure("the queue is never closed") }
    return outcomes[0]
  }
}
