import Model
import System

/// Reads the wall clock, and notices when it has been set by comparing it with the monotonic clock.
struct WallClock: Sendable {
  /// Smaller differences come from rounding, or from a delay between reading the two clocks.
  private static let jumpMin = Duration.milliseconds(500)

  /// The wall time minus the monotonic time, as of the last jump.
  private var offset: Duration?

  /// Returns the time, and how far the clock has jumped since the last call, if it has.
  mutating func read() -> (now: Timestamp, jump: Duration?) {
    let now = Timestamp.now()
    let present = Duration.milliseconds(now.milliseconds - SystemClock.monotonic / 1_000_000)
    guard let known = offset else {
      offset = present
      return (now, nil)
    }
    let jump = present - known
    guard jump >= Self.jumpMin || jump <= .zero - Self.jumpMin else { return (now, nil) }
    offset = present
    return (now, jump)
  }
}
