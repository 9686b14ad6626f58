/// Exponential backoff.
public struct Backoff: Sendable, Equatable {
  /// The delay after the first failure.
  public var first: Duration
  /// The longest delay.
  public var last: Duration
  private var failures = 0

  public init(first: Duration, last: Duration) {
    self.first = first
    self.last = last
  }

  /// Returns the delay after that many consecutive failures, counted from 1. The delay doubles with each failure.
  public func delay(failures: Int) -> Duration {
    let factor = 1 << max(0, min(failures - 1, 40))
    // The comparison divides instead of multiplying, to avoid an overflow.
    return first <= last / factor ? first * factor : last
  }

  /// Counts a failure, and returns the delay after it.
  public mutating func next() -> Duration {
    failures += 1
    return delay(failures: failures)
  }

  /// Starts again from the first delay. Call it after an attempt has succeeded.
  public mutating func reset() { failures = 0 }
}
