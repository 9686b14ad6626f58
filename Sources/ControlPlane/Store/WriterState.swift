import Glibc
import Model
import RocksDB
import System

/// The state of the writer's thread.
final class WriterState {
  private let engine: Engine
  private let hub: ChangeHub
  private let options: StoreOptions
  private let shared: (any SharedStore)?
  private(set) var position: [UInt8]
  private var revision: Int64
  private var compacted: Int64
  private var nextCompaction: Int64
  /// Resources as changed by the current group, not yet on disk.
  /// By stored key: unlike `==` of strings, bytes distinguish canonically equivalent names.
  private var pending: [[UInt8]: StoredResource?] = [:]
  /// The same for the group that the committer is writing.
  private var committing: [[UInt8]: StoredResource?] = [:]
  /// Planned on top of `committingGroup`, and extended until that is on disk.
  private var openGroup: WriteGroup?
  private var committingGroup: WriteGroup?
  /// Started by the first group that needs it.
  private lazy var committer = Committer(engine.database, hub, wake: wake)
  /// Makes the writer's thread call ``commit(_:)``.
  var wake: @Sendable () -> Void = {}
  private var use = OwnerUse()
  /// Number of consecutive groups that the database rejected.
  private var refusalCount = 0
  private static let refusalsMax = 3

  private typealias Transaction = (writes: [Write], quota: StoreQuota?, reply: Writer.Reply)
  private typealias Replies = WriteGroup.Replies

  init(
    engine: Engine, hub: ChangeHub, options: StoreOptions, revision: Int64, compacted: Int64,
    shared: (any SharedStore)?, position: [UInt8]
  ) {
    self.engine = engine
    self.hub = hub
    self.options = options
    self.revision = revision
    self.compacted = compacted
    self.shared = shared
    self.position = position
    nextCompaction = revision + 1
  }

  var isCommitting: Bool { committingGroup != nil }

  func commit(_ requests: [Writer.Request]) {
    var transactions: ArraySlice<Transaction> = []
    // The others come first, while no write is pending.
    for request in requests {
      if request.needsAllWritten { writeAll() }
      switch request {
      case .wake: break
      case .transaction(let writes, let quota, let reply): transactions.append((writes, quota, reply))
      case .compact(let upTo, let reply):
        reply(Result { () throws(StoreError) in try store([], compactingTo: min(upTo, revision)) }.map { [] })
      case .use(let owner, let reply): reply(Result { () throws(StoreError) in try use.amounts(of: owner) })
      case .beginCount(let owner, let reply):
        reply(Result { () throws(StoreError) in try use.begin(owner, engine.database) })
      case .endCount(let owner, let start, let found): use.end(owner, start, found: found)
      case .cache(let body, let reply): reply(Result { () throws(StoreError) in try body(self) }.map { [] })
      }
    }
    while !transactions.isEmpty {
      if let shared {
        commitGroup(&transactions, to: shared)
      } else {
        extendGroup(&transactions)
        if !transactions.isEmpty { advance() }
      }
    }
    if !isCommitting || committer.isDone { advance() }
  }

  func writeAll() {
    while openGroup != nil || committingGroup != nil { advance() }
  }

  /// Plans transactions from the front until the open group is full.
  private func extendGroup(_ transactions: inout ArraySlice<Transaction>) {
    let group = openGroup ?? WriteGroup(engine.database, isDiskFull: isNearlyFull())
    openGroup = group
    let (writes, replies) = planGroup(
      &transactions, isFull: group.isDiskFull, countMax: StoreLimits.groupRequestsMax - group.replies.count,
      bytesMax: StoreLimits.groupBytesMax - group.byteCount)
    group.add(writes, to: engine)
    group.replies += replies
  }

  /// Waits for the committer, then has the open group written. Every reply waits for the sync, including rejections: the
  /// state on which they are based may not be durable yet.
  private func advance() {
    let earlier = committingGroup.take()
    let next = openGroup.take()
    committing.removeAll(keepingCapacity: true)
    defer { pending.removeAll(keepingCapacity: true) }
    if let earlier {
      if let failure = committer.wait() {
        noteRefusal(failure)
        earlier.reply(failure: failure)
        // It was planned for a state that does not exist.
        next?.reply(failure: failure)
        return
      }
      noteWritten(earlier)
    }
    if let next, next.mayOverlap {
      seal(next)
      swap(&committing, &pending)
      committingGroup = next
      committer.begin(next)
      earlier?.reply(failure: nil)
      return
    }
    earlier?.reply(failure: nil)
    guard let next else { return }
    seal(next)
    next.reply(failure: write(next))
  }

  private func commitGroup(_ transactions: inout ArraySlice<Transaction>, to shared: any SharedStore) {
    let all = transactions
    let isFull = isNearlyFull()
    var replies: Replies = []
    do {
      try shared.commit(self) {
        // The use changes when the writes reach the cache.
        let before = use
        defer { use = before }
        transactions = all
        pending.removeAll(keepingCapacity: true)
        let group = planGroup(&transactions, isFull: isFull)
        replies = group.replies
        return group.writes.map(EncodedChange.init)
      }
    } catch {
      (replies, transactions) = (all.map { ($0.reply, .failure(error)) }, [])
    }
    for (reply, result) in replies { reply(result) }
  }

  private func planGroup(
    _ transactions: inout ArraySlice<Transaction>, isFull: Bool, countMax: Int = StoreLimits.groupRequestsMax,
    bytesMax: Int = StoreLimits.groupBytesMax
  ) -> (writes: [PlannedWrite], replies: Replies) {
    var group: [PlannedWrite] = []
    var replies: Replies = []
    var byteCount = 0
    let now = options.clock()
    while replies.count < countMax, byteCount < bytesMax, let (writes, quota, reply) = transactions.popFirst() {
      let before = group.count
      do {
        replies.append((reply, .success(try plan(writes, quota, now: now, isFull: isFull, group: &group))))
      } catch { replies.append((reply, .failure(error))) }
      for write in group[before...] { byteCount += write.bytes.count }
    }
    return (group, replies)
  }

  /// Writes to the database, and publishes the changes.
  private func store(
    _ writes: [PlannedWrite], compactingTo upTo: Int64 = 0, isFull: Bool = false, position newPosition: [UInt8]? = nil
  ) throws(StoreError) {
    let group = WriteGroup(engine.database, isDiskFull: isFull)
    group.add(writes, to: engine)
    seal(group, compactingTo: upTo)
    if let newPosition { group.batch.put(engine.keys.meta, StoreKeys.position, newPosition) }
    if let failure = write(group) { throw failure }
    position = newPosition ?? position
  }

  /// Adds the new revision to a group that is written next, and the removal of old changes.
  private func seal(_ group: WriteGroup, compactingTo upTo: Int64 = 0) {
    let newRevision = revision + Int64(group.changes.count)
    var newCompacted = max(compacted, upTo)
    if newRevision >= nextCompaction, !group.isDiskFull {
      newCompacted = max(newCompacted, expired(options.clock()))
      nextCompaction = newRevision + StoreLimits.compactionInterval
    }
    if newCompacted > compacted {
      group.batch.delete(engine.keys.changes, from: StoreKeys.change(0), to: StoreKeys.change(newCompacted + 1))
      group.batch.put(engine.keys.meta, StoreKeys.compacted, StoreKeys.bigEndian(newCompacted))
      group.compacted = newCompacted
    }
    if !group.changes.isEmpty {
      group.batch.put(engine.keys.meta, StoreKeys.revision, StoreKeys.bigEndian(newRevision))
      engine.references?.markComplete(at: newRevision, in: &group.batch)
    }
  }

  /// Writes a group on this thread. A cache is synced too, since a daemon starts from it while the shared store is down.
  ///
  /// - Returns: `nil` when it is on disk and published.
  private func write(_ group: WriteGroup) -> StoreError? {
    guard !group.batch.isEmpty else { return nil }
    // A resource is written twice: as it is now, and into the log of changes.
    let giveBack = group.isDiskFull ? DiskReserve.borrow((64 << 10) + 3 * Int64(group.byteCount)) : nil
    defer { giveBack?() }
    if let failure = group.write(to: engine.database) {
      noteRefusal(failure)
      return failure
    }
    noteWritten(group)
    hub.publish(group.changes)
    return nil
  }

  private func noteWritten(_ group: WriteGroup) {
    revision += Int64(group.changes.count)
    compacted = group.compacted ?? compacted
    refusalCount = 0
  }

  private func noteRefusal(_ reason: StoreError) {
    use.forget()
    refusalCount += 1
    if refusalCount >= WriterState.refusalsMax, diskTakesWrites() {
      refusalCount = 0
      options.onRefusal(reason)
    }
  }

  private func diskTakesWrites() -> Bool {
    let giveBack = DiskReserve.borrow(2 << 20)
    defer { giveBack() }
    let file = engine.database.path + "/probe"
    let descriptor = open(file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { return false }
    defer {
      close(descriptor)
      unlink(file)
    }
    let bytes = [UInt8](repeating: 0, count: 1 << 20)
    return Glibc.write(descriptor, bytes, bytes.count) == bytes.count && fsync(descriptor) == 0
  }

  /// Adds one transaction to the group: all of its writes or none.
  private func plan(
    _ writes: [Write], _ quota: StoreQuota?, now: Timestamp, isFull: Bool, group: inout [PlannedWrite]
  ) throws(StoreError) -> [WriteOutcome] {
    guard writes.count <= StoreLimits.transactionWritesMax else {
      throw .tooLarge(what: "the transaction", size: writes.count, max: StoreLimits.transactionWritesMax)
    }
    if let quota { _ = try use.amounts(of: quota.owner) }
    var local: [[UInt8]: StoredResource?] = [:]
    var outcomes: [WriteOutcome] = []
    var planned: [PlannedWrite] = []
    let unwrittenCount = (committingGroup?.changes.count ?? 0) + (openGroup?.changes.count ?? 0) + group.count
    for write in writes {
      let storedKey = StoreKeys.resource(write.key)
      let previous: StoredResource?
      if let known = local[storedKey] ?? pending[storedKey] ?? committing[storedKey] {
        previous = known
      } else {
        previous = try engine.found(write.key)
      }
      let current = previous?.resource
      var resource: Resource
      let isRemoval: Bool
      switch try WriteRules.step(write, current: current, now: now, uid: options.makeUID) {
      case .unchanged:
        outcomes.append(WriteOutcome(.unchanged, current))
        continue
      case .put(let new): (resource, isRemoval) = (new, false)
      case .remove(let last): (resource, isRemoval) = (last, true)
      }
      resource.metadata.revision = revision + Int64(unwrittenCount + planned.count) + 1
      let bytes = ResourceCodec.encode(resource)
      if isFull, !isRemoval, !resource.isDeleting, !fitsReserve(write, byteCount: bytes.count, after: previous) {
        throw .storageFull(options.fullMessage)
      }
      // Deleting a resource, or marking it as deleted, is always allowed.
      let isSpared = resource.isDeleting && (shared == nil || bytes.count <= StoreLimits.deletingBytesMax)
      guard bytes.count <= StoreLimits.resourceBytesMax || isSpared || isRemoval else {
        throw .tooLarge(
          what: "\(resource.kind) \"\(resource.metadata.name)\"", size: bytes.count,
          max: StoreLimits.resourceBytesMax)
      }
      planned.append(
        PlannedWrite(
          resource: resource, previous: previous, isRemoval: isRemoval, storedKey: storedKey, bytes: bytes,
          committedAt: now))
      if writes.count > 1 { local[storedKey] = .some(planned.last?.result) }
      outcomes.append(WriteOutcome(isRemoval ? .removed : current == nil ? .created : .updated, resource))
    }
    try use.take(planned, quota, engine.amounts)
    group += planned
    for write in planned { pending[write.storedKey] = .some(write.result) }
    return outcomes
  }

  /// On a full disk, small changes such as a stop are accepted. Statuses leave room for those, and both for deletions.
  private func fitsReserve(_ write: Write, byteCount: Int, after previous: StoredResource?) -> Bool {
    guard let previous, byteCount <= previous.byteCount + 4096 else { return false }
    return DiskReserve.level > (write.isDeclaration ? 0.25 : 0.5)
  }

  /// The last revision that retention removes. The newest change is always kept.
  private func expired(_ now: Timestamp) -> Int64 {
    let last = revision
    guard last > compacted + 1 else { return compacted }
    var upTo = max(compacted, last - options.changesMax)
    let limit = now.milliseconds - Int64(options.changeAge.components.seconds) * 1000
    // Times increase with revisions (as long as the clock does), so a binary search finds the first change to keep.
    var low = upTo
    var high = last - 1
    while low < high {
      let middle = low + (high - low + 1) / 2
      guard let time = try? engine.changeTime(middle) else { break }
      if time.milliseconds < limit { low = middle } else { high = middle - 1 }
    }
    upTo = max(upTo, low)
    return upTo
  }

  /// Whether less space is free than is reserved for deletions, including what the memtables will need when they are
  /// flushed: their files are created before the write-ahead log that they replace is removed.
  private func isNearlyFull() -> Bool {
    guard options.freeBytesMin > 0 else { return false }
    var system = statvfs()
    guard statvfs(engine.database.path, &system) == 0 else { return false }
    let free = UInt64(system.f_bavail) * UInt64(system.f_frsize)
    guard free >= options.freeBytesMin else { return true }
    // Asking the database is only worth it when the answer matters.
    guard free < options.freeBytesMin + engine.database.writeBufferBytesMax else { return false }
    return free < options.freeBytesMin + engine.database.unwrittenBytes
  }
}

extension WriterState: StoreCache {
  func apply(_ changes: [EncodedChange], position: [UInt8]) throws(StoreError) {
    var writes: [PlannedWrite] = []
    pending.removeAll(keepingCapacity: true)
    for item in changes {
      let (change, key) = (item.change, item.key)
      let previous = if let known = pending[key] { known } else { try engine.found(change.resource.key) }
      guard change.revision == revision + Int64(writes.count) + 1, (previous == nil) == (change.type == .created) else {
        throw .corrupted("change \(change.revision) does not continue the cache")
      }
      let write = PlannedWrite(
        resource: change.resource, previous: previous, isRemoval: change.type == .deleted, storedKey: key,
        bytes: item.resource, committedAt: change.committedAt)
      writes.append(write)
      pending[key] = .some(write.result)
    }
    try use.take(writes, nil, engine.amounts)
    try store(writes, isFull: isNearlyFull(), position: position)
  }

  func replace(
    resources: some Sequence<[UInt8]>, history: [EncodedChange], revision: Int64, position: [UInt8]
  ) throws(StoreError) {
    try engine.replace(resources: resources, history: history, revision: revision, position: position)
    (self.revision, self.position) = (revision, position)
    (compacted, nextCompaction) = (revision - Int64(history.count), revision + 1)
    use.forget()
    hub.reset(latest: revision)
  }
}
