/// The timers by which a replica judges the primary.
struct PrimaryWatch {
  private static let doublingsMax = 6
  private static let period: Milliseconds = 2000
  /// The most that one tick says about the time before it, in which the replica may have been idle.
  private static let stallPerTickMax: Milliseconds = 50

  /// How often the timeouts are doubled.
  private(set) var doublings = 0
  var heardAt: Milliseconds = 0
  var executedAt: Milliseconds = 0
  var forwardedAt: Milliseconds = 0
  /// Since when the oldest request has been the oldest.
  var waitingSince: Milliseconds = 0
  /// Since when a quorum has wanted the target view.
  var changingSince: Milliseconds?
  var censors = Censors()
  private var tickedAt: Milliseconds = 0
  private var batches: UInt64 = 0
  private var leftAt: Milliseconds?
  private var sample = (start: Milliseconds(0), requests: 0, elapsed: Milliseconds(0), stalled: Milliseconds(0))
  /// The most requests in one period, for each of the last views.
  private var records = [0]

  mutating func restart(at now: Milliseconds) {
    (heardAt, executedAt, waitingSince, tickedAt, sample) = (now, now, now, now, (now, 0, 0, 0))
  }

  /// Another request is now the oldest, or none is left.
  mutating func noteNewOldest(at now: Milliseconds) {
    waitingSince = now
    censors = Censors(since: now)
  }

  /// While the replica is behind or was paused, the timers run slowly. If they started anew, a primary could hide that
  /// it ignores a client by keeping the backups a little behind, or busy.
  mutating func tick(at now: Milliseconds, isBehind: Bool, _ parameters: Parameters) {
    let elapsed = now - tickedAt
    tickedAt = now
    guard isBehind || elapsed > parameters.requestTimeout else { return }
    func excuse(_ since: Milliseconds) -> Milliseconds {
      min(now, since + elapsed - min(elapsed, parameters.requestTimeout) / 4)
    }
    (heardAt, executedAt, waitingSince) = (excuse(heardAt), excuse(executedAt), excuse(waitingSince))
    sample = (now, 0, 0, 0)
  }

  mutating func noteExecution(of batch: Batch, at now: Milliseconds, _ parameters: Parameters) {
    executedAt = now
    batches += 1
    sample.requests += batch.requests.count
    if batches.isMultiple(of: parameters.checkpointInterval) { doublings /= 2 }
  }

  mutating func leaveView(remembering views: Int, at now: Milliseconds, _ parameters: Parameters) {
    // On a slow network every view executes a batch or two before it ends, so short views count as failed, too.
    let wasShort = leftAt.map { now - $0 < (8 * parameters.viewChangeTimeout) << doublings } ?? false
    if batches == 0 || wasShort && batches < parameters.checkpointInterval {
      doublings = min(doublings + 1, Self.doublingsMax)
    }
    (batches, leftAt, changingSince, records) = (0, now, nil, (records + [0]).suffix(views))
  }

  /// Finds a primary that stays just within the timeout: it often proposes nothing while requests wait, and orders less
  /// than 90 % of what recent views did.
  mutating func isSlow(isStalled: Bool, at now: Milliseconds) -> Bool {
    let elapsed = now - sample.start
    if isStalled { sample.stalled += min(elapsed - sample.elapsed, Self.stallPerTickMax) }
    sample.elapsed = elapsed
    guard elapsed >= Self.period else { return false }
    defer { sample = (now, 0, 0, 0) }
    records[records.count - 1] = max(records[records.count - 1], sample.requests)
    return 4 * sample.stalled > elapsed && 10 * sample.requests < 9 * (records.max() ?? 0)
  }
}

/// A replica that suspects the primary keeps voting; it leaves the view only together with a quorum.
extension Replica {
  var requestTimeout: Milliseconds { parameters.requestTimeout << watch.doublings }

  mutating func watchPrimary() {
    let time = now.monotonic
    while let oldest = pool.oldest, case .settled = state.sessions.standing(of: oldest) {
      pool.remove(oldest)
      watch.noteNewOldest(at: time)
    }
    if watch.censors.bars(primary) { suspect(target) }
    guard view == target else {
      if let since = watch.changingSince, time - since > parameters.viewChangeTimeout << watch.doublings {
        suspect(target)
      }
      return
    }
    guard transfer?.isActive != true else { return watch.restart(at: time) }
    let isBehind = transfer != nil || executed >= lastSlot || slots[executed + 1].committed != nil
    watch.tick(at: time, isBehind: isBehind, parameters)
    let timeout = requestTimeout
    let waited = pool.oldest == nil ? 0 : time - watch.waitingSince
    if !isPrimary, waited > parameters.requestTimeout / 4, time - watch.forwardedAt >= parameters.statusInterval {
      watch.forwardedAt = time
      pool.rewind()
      for request in pool.takeBatch(max: WireLimits.sessionWindow) { outbox.send(.request(request), to: primary) }
    }
    let isSilent = !isPrimary && pool.oldest != nil && time - max(watch.heardAt, watch.executedAt) >= timeout
    let isStalled = pool.oldest != nil && accepted <= executed && time - watch.executedAt > timeout / 4
    if watch.isSlow(isStalled: isStalled, at: time) || isSilent || waited > timeout
      || time - watch.executedAt > parameters.heartbeat + timeout
    {
      suspect(view)
    }
  }

  mutating func suspect(_ view: UInt64) {
    guard let seat, suspects[seat.index].map({ $0.view < view }) ?? true,
      let vote = sign(statement(.suspect, view: view))
    else { return }
    outbox.send(.vote(vote))
    count(vote)
  }

  mutating func weighSuspicion() {
    // The primary abdicates.
    if suspects[schedule[target]]?.view == target { suspect(target) }
    if let view = highestSuspected(by: configuration.isWeak) { suspect(view) }
    if let view = highestSuspected(by: configuration.isQuorum) {
      leave(for: view + 1, because: suspects.all.filter { $0.view >= view }.sorted { $0.sender < $1.sender })
    }
  }

  private func highestSuspected(by isEnough: (UInt64) -> Bool) -> UInt64? {
    var weight: UInt64 = 0
    for vote in suspects.all.sorted(by: { $0.view > $1.view }) where vote.view >= target {
      weight += configuration.weight(of: vote.sender)
      if isEnough(weight) { return vote.view }
    }
    return nil
  }
}
