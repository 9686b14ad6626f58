/// Exponential backoff.
public struct Backoff: Sendable, Equatable {
  public var first: Duration
  public var last: Duration
  private var failures = 0

  public init(first: Duration, last: Duration) {
    self.first = first
    self.last = last
  }

  /// The delay after failure number `failures` (from 1); it doubles with each failure.
  public func delay(failures: Int) -> Duration {
    let factor = 1 << max(0, min(failures - 1, 40))
    // Divided instead of multiplied, to avoid an overflow.
    return first <= last / factor ? first * factor : last
  }

  /// Counts a failure, and returns the delay after it.
  public mutating func next() -> Duration {
    failures += 1
    return delay(failures: failures)
  }

  /// An attempt has succeeded.
  public mutating func reset() { failures = 0 }
}
