/// When a replica needs ticks, so that its host can sleep in between.
extension Replica {
  /// The monotonic time until which a tick would do nothing, unless another event comes first. `nil` while it has work.
  public var nextDeadline: Milliseconds? {
    guard haltReason == nil else { return now.monotonic + parameters.statusInterval }
    guard hasNoWork else { return nil }
    let heartbeat = parameters.heartbeat + (isPrimary ? proposedAt : watch.executedAt + requestTimeout + 1)
    return heartbeat > now.monotonic ? min(heartbeat, statusAt) : statusAt
  }

  /// Whether all members have told each other that they are at the same slot, and nothing is left to do. If all of them
  /// agree to it, they then need no ticks until one has an event, before which it must ``resume(at:isLinked:)``.
  public var mayRest: Bool {
    let hasAnnounced = statusAt - parameters.statusInterval > watch.executedAt
    guard seat != nil, hasNoWork, hasAnnounced, evidence.isEmpty, executed < slots.low + parameters.checkpointInterval,
      slots[executed + 1].proposal == nil, slots[executed + 1].committed == nil
    else { return false }
    let others = configuration.members.count - 1
    let heard = peers.filter(hears).compactMap { $0.status }
    return heard.count == others
      && heard.allSatisfy { status in
        (status.signed.epoch, status.signed.view, status.target) == (epoch, view, view)
          && (status.executed, status.stable) == (executed, slots.low) && status.slots.isEmpty
          && status.signed.sender != Statement.outsider && status.heard.bits.nonzeroBitCount == others
      }
  }

  /// Ends a rest. Nobody is blamed for its silence, except peers whose link has ended meanwhile.
  public mutating func resume(at later: Moment, isLinked: (ID) -> Bool) {
    for index in peers.indices where isLinked(peers[index].id) {
      guard let clock = peers[index].status?.clock else { continue }
      // By the wall clock, since the monotonic one stands still while the host is suspended.
      let reading = Milliseconds(clock) + now.monotonic - peers[index].heardAt + later.wall - now.wall
      peers[index].status?.clock = UInt64(max(0, reading))
      peers[index].heardAt = later.monotonic
    }
    now = later
    watch.restart(at: later.monotonic)
  }

  private var hasNoWork: Bool {
    view == target && transfer == nil && pool.count == 0 && accepted <= executed && state.barrier <= slots.low
      && !peers.contains { hears($0) && $0.status?.executed ?? 0 > executed + parameters.pipeline }
  }
}
