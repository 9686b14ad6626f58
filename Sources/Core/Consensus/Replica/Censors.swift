/// The primaries that ordered other things while the oldest request was overdue.
///
/// Every epoch begins with the same primary and with new timers, and any member can end one by rejoining. Timers alone
/// would therefore let two faulty primaries take turns for ever. But an epoch cannot end without proposals that a weak
/// quorum of honest members accepts. They remember who made them, and in later epochs neither wait nor vote for that
/// member until the request is executed. So each epoch either uses up a faulty primary or has an honest one.
struct Censors {
  /// Since when the oldest request has been the oldest, through all views and epochs.
  private let since: Milliseconds
  private var members: [ID] = []
  /// Those of earlier epochs. Within an epoch, the timers decide.
  private var barred: [ID] = []

  init(since: Milliseconds = 0) { self.since = since }

  func bars(_ member: ID) -> Bool { barred.contains(member) }

  mutating func noteProposal(by primary: ID, at now: Milliseconds, timeout: Milliseconds) {
    if now - since > timeout, !members.contains(primary) { members.append(primary) }
  }

  mutating func beginEpoch() { barred = members }

  /// Forgets them once the primaries before this view are a weak quorum. An honest one has then been replaced, so some
  /// replica blames it for a slow network. All forget in the same view, or each primary might stay barred by somebody.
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
