import Async
import Model

/// Limits requests per user with token buckets. A pure core: the time is a parameter of each call.
///
/// Each user may send `burst` requests at once and `ratePerSecond` on average. The table is bounded: full buckets carry
/// no information and are dropped; when most are in use, all are reset, so that a flood from many addresses has a
/// bounded cost.
struct RateLimiter: Sendable {
  static let bucketCountMax = 65_536

  let ratePerSecond: Double
  let burst: Double
  private var buckets: [ExactString: TokenBucket] = [:]

  init(ratePerSecond: Double, burst: Int) {
    self.ratePerSecond = ratePerSecond
    self.burst = Double(burst)
  }

  enum Decision: Equatable, Sendable {
    case allowed
    /// Seconds until the next request will be allowed, rounded up.
    case refused(retryAfterSeconds: Int)
  }

  /// - Parameters:
  ///   - now: monotonic nanoseconds.
  ///   - ownRate: rate of this user; the burst is scaled accordingly.
  mutating func take(_ user: String, now: UInt64, ownRate: Double? = nil) -> Decision {
    let rate = ownRate ?? ratePerSecond
    let burst = max(1, burst * rate / ratePerSecond)
    let name = ExactString(user)
    let now = Int64(clamping: now)
    if buckets.count >= RateLimiter.bucketCountMax, buckets[name] == nil { makeRoom(now: now) }
    if buckets[name, default: TokenBucket()].take(perSecond: rate, burst: burst, now: now) { return .allowed }
    return .refused(retryAfterSeconds: max(1, Int(((1 - (buckets[name]?.tokens ?? 0)) / rate).rounded(.up))))
  }

  var trackedUserCount: Int { buckets.count }

  private mutating func makeRoom(now: Int64) {
    let refillNanoseconds = burst / ratePerSecond * 1e9
    buckets = buckets.filter { Double(now - $0.value.filledAt) < refillNanoseconds }
    if buckets.count > RateLimiter.bucketCountMax / 2 { buckets = [:] }
  }
}
