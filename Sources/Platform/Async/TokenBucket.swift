/// A rate limit. It starts full. Rate and capacity are parameters, so that they can change and take no memory for each bucket.
/// Times are nanoseconds of a monotonic clock.
public struct TokenBucket: Sendable {
  /// Negative after more was taken than there was.
  public var tokens = Double.infinity
  public private(set) var filledAt: Int64 = 0

  public init() {}

  public mutating func refill(perSecond: Double, burst: Double, now: Int64) {
    tokens = min(burst, tokens + perSecond * Double(max(0, now - filledAt)) / 1e9)
    filledAt = now
  }

  /// - Returns: false if there is not enough; nothing is taken then.
  public mutating func take(_ amount: Double = 1, perSecond: Double, burst: Double, now: Int64) -> Bool {
    refill(perSecond: perSecond, burst: burst, now: now)
    // Fractions that add up to the amount may fall short of it by rounding.
    guard tokens + 1e-9 >= amount else { return false }
    tokens -= amount
    return true
  }

  /// Takes the amount in any case.
  ///
  /// - Returns: how long to wait before it is used.
  public mutating func reserve(_ amount: Double = 1, perSecond: Double, burst: Double, now: Int64) -> Duration {
    refill(perSecond: perSecond, burst: burst, now: now)
    tokens -= amount
    return .seconds(max(0, -tokens / perSecond))
  }
}
