/// An automaton in a slot of `HostCore`, with its standing in the core's queues. A queue may still list the slot for an
/// automaton that was since removed or replaced; these marks tell whether an entry is current.
struct ScheduledAutomaton {
  let automaton: HostedAutomaton
  /// The index of the automaton's owner in `OwnerTurns`.
  let owner: Int
  /// Whether a tick is due and waits for the owner's turn.
  var isWaiting = false
  /// Whether the owner had exceeded its share of CPU time when that tick became due.
  var isThrottled = false
  /// When the last snapshot was taken, or when the automaton got the slot.
  var recordedAt: Int64
  /// The time of the first change that the last snapshot does not contain.
  var dirtySince: Int64?
  /// The time of the oldest trace line that has not been written.
  var unwrittenSince: Int64?
  /// Whether the status waits to be reported.
  var isReportPending = false

  init(_ automaton: HostedAutomaton, owner: Int, at now: Int64) {
    self.automaton = automaton
    self.owner = owner
    recordedAt = now
  }
}
