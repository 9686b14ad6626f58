/// Measures how late the ticks of an automaton are.
struct TickLateness {
  /// The number of throttled ticks at which an automaton counts as slowed, so that single late ticks do not count.
  private static let slownessMax = 8

  /// The number of ticks that were skipped because the next one was already due.
  private(set) var skippedTicks: UInt64 = 0
  /// The greatest lateness of a tick, in milliseconds.
  private(set) var maximum: Int64 = 0
  /// The lateness of all ticks together, in milliseconds.
  private(set) var sum: Int64 = 0
  /// Whether ticks are skipped because the automata of the owner exceed their share of CPU time.
  private(set) var isSlowed = false
  /// A score that rises when throttling has skipped a tick, and falls with every other tick.
  private var slowness = 0

  /// Records one tick.
  ///
  /// - Parameter lateness: the time since the tick was due, in milliseconds.
  /// - Parameter isThrottled: whether the owner had exceeded its share of CPU time when the tick became due.
  mutating func record(_ lateness: Int64, tickLength: Int64, isThrottled: Bool) {
    assert(lateness >= 0 && tickLength > 0)
    sum += lateness
    maximum = max(maximum, lateness)
    skippedTicks += UInt64(lateness / tickLength)
    if isThrottled, lateness >= tickLength {
      slowness = min(slowness + 1, Self.slownessMax)
    } else {
      slowness = max(slowness - 1, 0)
    }
    if slowness == Self.slownessMax { isSlowed = true }
    if slowness == 0 { isSlowed = false }
  }
}
