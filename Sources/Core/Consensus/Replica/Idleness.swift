/// Tells the host when a replica needs ticks, so that the host can sleep in between.
extension Replica {
  /// The monotonic time until which a tick would do nothing unless another event comes first, or `nil` while the
  /// replica has work.
  public var nextDeadline: Milliseconds? {
    guard haltReason == nil else { return now.monotonic + parameters.statusInterval }
    guard hasNoWork else { return nil }
    let heartbeat = parameters.heartbeat + (isPrimary ? proposedAt : watch.executedAt + requestTimeout + 1)
    return heartbeat > now.monotonic ? min(heartbeat, statusAt) : statusAt
  }

  /// Whether all members have told each other that they are at the same slot, and nothing is left to do.
  ///
  /// If all members agree to rest, they need no ticks until one of them has an event. The host must call
  /// ``resume(at:isLinked:)`` before it delivers that event.
  public var mayRest: Bool {
    let hasAnnounced = statusAt - parameters.statusInterval > watch.executedAt
    guard seat != nil, hasNoWork, hasAnnounced, evidence.isEmpty, executed < slots.low + parameters.checkpointInterval,
      slots[executed + 1].proposal == nil, slots[executed + 1].committed == nil
    else { return false }
    let peerCount = configuration.members.count - 1
    let statuses = peers.filter(hears).compactMap { $0.status }
    guard statuses.count == peerCount else { return false }
    return statuses.allSatisfy { status in
      let isInSameView = status.signed.epoch == epoch && status.signed.view == view && status.target == view
      let isAtSameSlot = status.executed == executed && status.stable == slots.low && status.slots.isEmpty
      let isMember = status.signed.sender != Statement.outsider
      let hearsAllPeers = status.heard.bits.nonzeroBitCount == peerCount
      return isInSameView && isAtSameSlot && isMember && hearsAllPeers
    }
  }

  /// Ends a rest. No peer is suspected for its silence during the rest, unless its link has closed meanwhile.
  public mutating func resume(at later: Moment, isLinked: (ID) -> Bool) {
    for index in peers.indices where isLinked(peers[index].id) {
      guard let clock = peers[index].status?.clock else { continue }
      // The rest is measured by the wall clock, because the monotonic clock stops while the host is suspended.
      let peerClock = Milliseconds(clock) + now.monotonic - peers[index].heardAt + later.wall - now.wall
      peers[index].status?.clock = UInt64(max(0, peerClock))
      peers[index].heardAt = later.monotonic
    }
    now = later
    watch.restart(at: later.monotonic)
  }

  /// Whether no view change, state transfer, request, slot or checkpoint is pending, and no peer is far ahead.
  private var hasNoWork: Bool {
    view == target && transfer == nil && pool.count == 0 && accepted <= executed && state.barrier <= slots.low
      && !peers.contains { hears($0) && $0.status?.executed ?? 0 > executed + parameters.pipeline }
  }
}
