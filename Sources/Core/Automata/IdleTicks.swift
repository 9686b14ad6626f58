// Simulations jump over ticks without an effect. Traces and snapshots are the same as if they had been executed.

extension AutomatonRun {
  /// Counts the idle ticks that follow as executed, at most up to tick `last`.
  public func skipIdleTicks(upTo last: UInt64) {
    guard !isFinished, last > tickCount else { return }
    let idle = IdleTicks(time: time, length: options.tickLength, injector: injector)
    let count = idle.skip(atMost: last - tickCount, until: messages.all.first.map { $0.time &- 1 }, [engine])
    tickCount += UInt64(count)
    time += count * options.tickLength
  }
}

extension NetworkRun {
  /// Counts the idle ticks that follow as executed, at most up to tick `last`.
  public func skipIdleTicks(upTo last: UInt64) {
    guard !isFinished, last > tickCount else { return }
    let idle = IdleTicks(time: time, length: options.tickLength, injector: injector)
    let count = idle.skip(atMost: last - tickCount, until: messages.all.first?.time, engines)
    tickCount += UInt64(count)
    time += count * options.tickLength
  }
}

private struct IdleTicks {
  /// The time of the last tick.
  let time: Int64
  let length: Int64
  let injector: FaultInjector

  /// Moves the engines over idle ticks.
  ///
  /// - Parameter end: the latest time at which a tick delivers no message.
  /// - Returns: the number of those ticks.
  func skip(atMost most: UInt64, until end: Int64?, _ engines: [Engine]) -> Int64 {
    guard time >= 0, length > 0 else { return 0 }
    var end = end ?? .max
    // Between the beginnings and ends of faults, a wrong clock runs at a steady rate.
    for rule in injector.schedule.rules {
      if rule.begin > time { end = min(end, rule.begin - 1) }
      if rule.end > time { end = min(end, rule.end - 1) }
    }
    var rest = Int64.max
    for engine in engines where engine.execution == .running {
      guard engine.restsUntil > engine.now else { return 0 }
      rest = min(rest, engine.restsUntil)
    }
    guard end > time else { return 0 }
    var (low, high) = (Int64(0), min(Int64(clamping: most), (end - time) / length))
    if injector.schedule.isEmpty {
      low = rest > time ? min(high, (rest - 1 - time) / length) : 0
    } else {
      while low < high {
        let middle = high - (high - low) / 2
        if clock(after: middle) < rest { low = middle } else { high = middle - 1 }
      }
    }
    guard low > 0 else { return 0 }
    for engine in engines where engine.execution == .running {
      engine.tickCount &+= UInt64(low - 1)
      engine.tick(at: clock(after: low))
    }
    return low
  }

  /// The latest time that engines see in the next `count` ticks.
  private func clock(after count: Int64) -> Int64 {
    max(injector.clock(time + length), injector.clock(time + count * length))
  }
}
