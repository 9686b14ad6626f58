import RocksDB

/// Transactions that become durable with one synced write, and their replies.
final class WriteGroup: @unchecked Sendable {
  // The class is Sendable because the writer's thread does not change it while a ``Committer`` writes its batch.
  typealias Replies = [(Writer.Reply, Result<[WriteOutcome], StoreError>)]

  /// Whether the disk was nearly full when the group began.
  let isDiskFull: Bool
  var batch: WriteBatch
  var replies: Replies = []
  private(set) var changes: [Change] = []
  /// The total size of the encoded resources.
  private(set) var byteCount = 0
  /// The last revision that is no longer in the log after this write, if it compacts the log.
  var compacted: Int64?

  init(_ database: Database, isDiskFull: Bool) {
    self.isDiskFull = isDiskFull
    batch = WriteBatch(database)
  }

  /// Whether the group is worth writing on another thread while the next group is planned. The next group is checked
  /// against free space that does not account for this one, so this one must be small.
  var mayOverlap: Bool {
    replies.count >= StoreLimits.overlappingRequestsMin && byteCount <= StoreLimits.overlappingBytesMax
      && !changes.isEmpty && !isDiskFull
  }

  /// Adds planned writes to the batch, and keeps the changes that they make for publishing.
  func add(_ writes: [PlannedWrite], to engine: Engine) {
    for write in writes {
      changes.append(engine.add(write, to: &batch))
      byteCount += write.bytes.count
    }
  }

  /// Writes and syncs the batch. Returns the error, or `nil` once the batch is on disk.
  func write(to database: Database) -> StoreError? {
    guard !batch.isEmpty else { return nil }
    do { try database.write(batch, synced: true) } catch { return StoreError(error) }
    return nil
  }

  /// Sends all replies. A failure replaces rejections too, because the state that they are based on has not become
  /// durable.
  func reply(failure: StoreError?) {
    for (reply, result) in replies { reply(failure.map { .failure($0) } ?? result) }
  }
}

/// A thread that writes and publishes one group at a time.
final class Committer {
  private let groups = BlockingQueue<WriteGroup>(countMax: 1)
  private let failures = BlockingQueue<StoreError?>(countMax: 1)

  /// - Parameter wake: Is called on the committer's thread after each group.
  init(_ database: Database, _ hub: ChangeHub, wake: @escaping @Sendable () -> Void) {
    startThread("store-commit") { [groups, failures] in
      while let group = groups.take(max: 1)?.first {
        let failure = group.write(to: database)
        // Publish at once, because a list already shows the new revision and a client may start watching from it.
        if failure == nil { hub.publish(group.changes) }
        _ = failures.append(failure)
        wake()
      }
    }
  }

  deinit { groups.close() }

  /// Whether ``wait()`` would return at once.
  var isDone: Bool { !failures.isEmpty }

  /// Starts writing a group. The caller must have waited for the previous one.
  func begin(_ group: WriteGroup) {
    let outcome = groups.append(group)
    precondition(outcome == .appended, "the group before was not waited for")
  }

  /// Blocks until the current group is written. Returns the error, or `nil` if the group is on disk.
  func wait() -> StoreError? {
    guard let outcomes = failures.take(max: 1) else { preconditionFailure("the queue is never closed") }
    return outcomes[0]
  }
}
