import Net

/// Lets `burst` requests pass at once, and then `perSecond`, in the order in which they came.
struct TokenBucket {
  private let interval: Duration
  private let burst: Int
  /// When the bucket will be full again.
  private var full = MonotonicInstant(nanoseconds: 0)

  init(perSecond: Int, burst: Int) { (interval, self.burst) = (.seconds(1) / max(1, perSecond), max(1, burst)) }

  /// - Returns: how long the request must wait.
  mutating func take(at now: MonotonicInstant) -> Duration {
    full = max(full, now) + interval
    return max(.zero, (full - now) - interval * burst)
  }

  /// The request was cancelled while it waited.
  mutating func giveBack() { full = full + (.zero - interval) }
}
