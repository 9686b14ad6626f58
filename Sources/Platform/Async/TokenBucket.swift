/// A token bucket for rate limiting, which starts full. Times are nanoseconds of a monotonic clock.
///
/// The rate and the capacity are parameters of each call, so that they can change and take no memory in each bucket.
public struct TokenBucket: Sendable {
  /// The available tokens. The number is negative after more tokens were reserved than the bucket had.
  public var tokens = Double.infinity
  /// The time of the last refill.
  public private(set) var filledAt: Int64 = 0

  public init() {}

  /// Adds the tokens that have accrued since the last refill, up to `burst`.
  public mutating func refill(perSecond: Double, burst: Double, now: Int64) {
    tokens = min(burst, tokens + perSecond * Double(max(0, now - filledAt)) / 1e9)
    filledAt = now
  }

  /// Takes `amount` tokens. If there are not enough, it takes none and returns `false`.
  public mutating func take(_ amount: Double = 1, perSecond: Double, burst: Double, now: Int64) -> Bool {
    refill(perSecond: perSecond, burst: burst, now: now)
    // Fractions that add up to the amount may fall short of it by rounding.
    guard tokens + 1e-9 >= amount else { return false }
    tokens -= amount
    return true
  }

  /// Takes `amount` tokens even if there are not enough, and returns how long the caller must wait before using them.
  public mutating func reserve(_ amount: Double = 1, perSecond: Double, burst: Double, now: Int64) -> Duration {
    refill(perSecond: perSecond, burst: burst, now: now)
    tokens -= amount
    return .seconds(max(0, -tokens / perSecond))
  }
}
