// Ticks in which nothing can happen write no lines, so a run can count them without executing them: trace and state are
// the same as if it had.

extension RunOptions {
  /// The number of ticks after `time` and before `deadline`.
  fileprivate func ticks(after time: Int64, before deadline: Int64) -> UInt64 {
    deadline <= time ? 0 : UInt64(bitPattern: deadline &- 1 &- time) / UInt64(max(1, tickLength))
  }

  /// Whether the clock of the engines may differ from that of the run.
  fileprivate var disturbsClock: Bool {
    faults.rules.contains { rule in
      switch rule.action {
      case .clockJump, .clockSkew, .clockFreeze: true
      default: false
      }
    }
  }
}

extension Engine {
  /// - Parameter time: of the last of these ticks.
  fileprivate func skip(_ count: UInt64, to time: Int64) {
    guard execution == .running else { return }
    tickCount &+= count - 1
    tick(at: time)
  }
}

extension AutomatonRun {
  /// Passes over ticks without effect, up to tick `limit` at most.
  public func skipIdleTicks(upTo limit: UInt64) {
    guard limit > tickCount, !isFinished else { return }
    let deadline = min(engine.restsUntil, messages.all.first?.time ?? .max)
    let count = min(limit - tickCount, options.ticks(after: time, before: deadline))
    guard count > 0, !options.disturbsClock else { return }
    tickCount += count
    time &+= Int64(truncatingIfNeeded: count) &* options.tickLength
    engine.skip(count, to: time)
  }
}

extension NetworkRun {
  /// Passes over ticks without effect, up to tick `limit` at most.
  public func skipIdleTicks(upTo limit: UInt64) {
    guard limit > tickCount, !isFinished else { return }
    var deadline = messages.all.first?.time ?? .max
    for engine in engines { deadline = min(deadline, engine.restsUntil) }
    let count = min(limit - tickCount, options.ticks(after: time, before: deadline))
    guard count > 0, !options.disturbsClock else { return }
    tickCount += count
    time &+= Int64(truncatingIfNeeded: count) &* options.tickLength
    for engine in engines { engine.skip(count, to: time) }
  }
}
