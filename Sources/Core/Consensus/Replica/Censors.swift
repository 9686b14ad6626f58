/// The primaries that proposed other requests while the oldest request was overdue.
///
/// Every epoch begins with the same primary and with new timers, and any member can end an epoch by rejoining. Timers
/// alone would therefore let two faulty primaries take turns forever. But an epoch cannot end without proposals that a
/// weak quorum of honest members accepts. These members remember who made the proposals. In later epochs they neither
/// wait nor vote for that member until the request is executed. So each epoch either uses up a faulty primary or has an
/// honest one.
struct Censors {
  /// The time at which the oldest request became the oldest. Changes of view and epoch do not reset it.
  private let since: Milliseconds
  /// All censors, including those of the current epoch.
  private var members: [ID] = []
  /// The censors of earlier epochs. Within an epoch, the timers decide when a primary is replaced.
  private var barred: [ID] = []

  init(since: Milliseconds = 0) { self.since = since }

  /// Whether the replica refuses to wait or vote for this member as the primary.
  func bars(_ member: ID) -> Bool { barred.contains(member) }

  /// Records the primary as a censor if the oldest request has waited longer than `timeout`.
  mutating func noteProposal(by primary: ID, at now: Milliseconds, timeout: Milliseconds) {
    if now - since > timeout, !members.contains(primary) { members.append(primary) }
  }

  /// Bars all censors that have been recorded so far.
  mutating func beginEpoch() { barred = members }

  /// Forgets all censors once the primaries of the views before `target` form a weak quorum.
  ///
  /// An honest primary has then been replaced, so some replica blames it for a slow network. All replicas forget in the
  /// same view, because otherwise every primary might stay barred by some replica.
  mutating func leave(for target: UInt64, in configuration: Configuration, _ schedule: PrimarySchedule) {
    var replaced = MemberSet()
    var weight: UInt64 = 0
    for view in 0..<target where !replaced.contains(schedule[view]) {
      replaced.insert(schedule[view])
      weight += configuration.weight(of: schedule[view])
      guard configuration.isWeak(weight) else { continue }
      self = Censors(since: since)
      return
    }
  }
}
