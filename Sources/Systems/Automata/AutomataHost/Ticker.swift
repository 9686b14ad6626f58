import Automata

/// Decides when the ticks of a run are due, and executes them. It reads no clock: the caller passes the time in
/// milliseconds since 1970.
///
/// Tick k is due k tick lengths after the origin. If ticks are late, only the latest due one is executed, and the trace
/// records the jump with a `clock` line. No ticks are executed while the engine is idle.
struct Ticker {
  /// A time during which the conditions of the automaton are known to stay false.
  private struct IdlePeriod {
    /// The end of the period, on the run's clock.
    var end: Int64
    /// The length of the trace at the start of the period. Every command adds a line, and so ends the period.
    var lineCount: UInt64
  }

  /// An engine that is idle until this time or later waits for an input. The margin keeps sums from overflowing.
  private static let never = Int64.max / 4

  /// The time at which the run's clock was 0.
  let origin: Int64
  /// Whether the node is stopping, so that no tick may follow.
  private(set) var isHalted = false
  /// The number of ticks that remain of a `step` command.
  private var stepsLeft = 0
  private var idlePeriod: IdlePeriod?

  init(origin: Int64) { self.origin = origin }

  /// Whether a `step` command has ticks left.
  var isStepping: Bool { stepsLeft > 0 }

  mutating func halt() { isHalted = true }

  /// Makes the next tick evaluate the conditions again, as is needed after the run was replaced.
  mutating func endIdlePeriod() { idlePeriod = nil }

  // MARK: Ticks by the clock

  /// Returns when the next tick is due, or `nil` if the automaton is not running or waits for an input.
  ///
  /// - Parameter needsNextTick: whether the next tick must be executed even if the engine is idle.
  func deadline(of run: AutomatonRun, needsNextTick: Bool) -> Int64? {
    guard run.engine.execution == .running, !isStepping else { return nil }
    let next = run.nextTickTime
    if needsNextTick { return origin + next }
    var idleUntil = run.engine.restsUntil
    if let idlePeriod, idlePeriod.lineCount == run.trace.lineCount { idleUntil = max(idleUntil, idlePeriod.end) }
    guard idleUntil > next else { return origin + next }
    guard idleUntil < Self.never else { return nil }
    let length = run.tickLength
    return origin + (idleUntil + length - 1) / length * length
  }

  /// Executes the latest tick that is due.
  mutating func tick(_ run: AutomatonRun, at now: Int64) {
    assert(!isStepping, "no tick is due during a step command")
    let errorCount = run.engine.errorCount
    let hasFired = run.tick(at: max(run.nextTickTime, latestTickTime(of: run, at: now)))
    if hasFired || run.engine.errorCount != errorCount {
      idlePeriod = nil
    } else {
      idlePeriod = IdlePeriod(end: run.engine.restAfterUneventfulTick(), lineCount: run.trace.lineCount)
    }
  }

  /// Returns the latest tick time at or before `now`, on the run's clock.
  func latestTickTime(of run: AutomatonRun, at now: Int64) -> Int64 {
    max(0, now - origin) / run.tickLength * run.tickLength
  }

  // MARK: Ticks of a step command

  /// Resumes a paused run for `count` calls of `step`.
  mutating func beginSteps(_ count: Int, of run: AutomatonRun) throws(EngineError) {
    assert(!isStepping, "the previous step command must be ended first")
    try run.apply(.resume)
    stepsLeft = count
  }

  /// Executes the next tick of a `step` command, and pauses the run again after the last one.
  mutating func step(_ run: AutomatonRun) {
    assert(isStepping, "there is no step command")
    if run.engine.execution == .running { run.tick(at: run.time + run.tickLength) }
    if stepsLeft == 1 || run.engine.execution != .running {
      endSteps(of: run)
    } else {
      stepsLeft -= 1
    }
  }

  /// Ends a `step` command, if there is one, and pauses the run again.
  mutating func endSteps(of run: AutomatonRun) {
    guard isStepping else { return }
    stepsLeft = 0
    if run.engine.execution == .running { try? run.apply(.pause) }
  }
}

extension AutomatonRun {
  /// The time between ticks in milliseconds, which is at least 1.
  var tickLength: Int64 { max(1, options.tickLength) }

  /// The first tick time after the last tick, which may lie between two tick times after an edit of the tick length.
  fileprivate var nextTickTime: Int64 { (time / tickLength + 1) * tickLength }
}
