import DeviceRuntime

/// The stopwatches, clock offset and alarm of an app.
struct Clocks {
  enum Stopwatch { case free, stopped, running }

  /// The time is the start of one that runs, and otherwise what has elapsed.
  var stopwatches = [(state: Stopwatch, time: UInt32)](repeating: (.free, 0), count: 8)
  /// Seconds that its clock is ahead of the device's.
  var offset: UInt32 = 0
  var alarm: UInt32 = 0
}

extension Guest {
  /// Milliseconds since 1970; since the reset until the server has told the time.
  var wallTime: UInt64 { part.device.wallTime ?? board.now }

  /// - Parameter argument: undefined for the functions that have none.
  func time(_ native: Native, _ argument: Int32) -> Int64 {
    let now = board.now
    var seconds: UInt32 { UInt32(truncatingIfNeeded: wallTime / 1000) &+ clocks.offset }
    switch native {
    case .get_time_ms, .rtc_get_uptime_ms: return Int64(truncatingIfNeeded: now)
    case .clock: return Int64(truncatingIfNeeded: now &* 1_000_000)
    case .wdt_pet: busySince = now
    case .rtc_get_unix_time: return Int64(seconds)
    case .rtc_set_unix_time: clocks.offset &+= UInt32(bitPattern: argument) &- seconds
    case .rtc_set_alarm: clocks.alarm = UInt32(bitPattern: argument)
    case .rtc_alarm_fired:
      guard clocks.alarm != 0, seconds >= clocks.alarm else { return 0 }
      clocks.alarm = 0
      return 1
    case .timer_create:
      guard let index = clocks.stopwatches.firstIndex(where: { $0.state == .free }) else {
        return Int64(-Errno.outOfMemory.number)
      }
      clocks.stopwatches[index] = (.stopped, 0)
      return Int64(index)
    default:
      let (index, now) = (Int(argument), UInt32(truncatingIfNeeded: now))
      guard index >= 0, index < 8, clocks.stopwatches[index].state != .free else { return Int64(-Errno.invalid.number) }
      let (state, time) = clocks.stopwatches[index]
      let elapsed = state == .running ? now &- time : time
      if native == .timer_elapsed { return Int64(elapsed & 0x7FFF_FFFF) }
      clocks.stopwatches[index] =
        native == .timer_start ? (.running, now) : (native == .timer_stop ? .stopped : .free, elapsed)
    }
    return 0
  }
}
