import Async
import Model
import System

/// Limits the rate of calls into one sandbox of E2B's API.
struct E2BRateLimit {
  private static let delayMax = Duration.seconds(10)

  private var bucket = TokenBucket()

  /// Returns how long a call must wait. A call that would wait too long is refused and does not count.
  mutating func reserve(perSecond: Double, burst: Double) throws -> Duration {
    var updated = bucket
    let delay = updated.reserve(perSecond: perSecond, burst: burst, now: SystemClock.monotonic)
    guard delay <= Self.delayMax else {
      throw APIError(.rateLimited, "more than \(Int(perSecond)) calls per second to this sandbox", retryAfterSeconds: 1)
    }
    bucket = updated
    return delay
  }
}
