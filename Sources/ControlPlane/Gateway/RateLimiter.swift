import Model

/// Limits requests per user with token buckets. A pure core: the time is a parameter of each call.
///
/// Each user may send `burst` requests at once and `ratePerSecond` on average. The table is bounded: full buckets carry
/// no information and are dropped; when most are in use, all are reset, so that a flood from many addresses has a
/// bounded cost.
struct RateLimiter: Sendable {
  static let bucketCountMax = 65_536

  private struct Bucket {
    /// In thousandths, so that slow rates are not lost to rounding.
    var tokens: Double
    var updatedAt: UInt64
  }

  let ratePerSecond: Double
  let burst: Double
  private var buckets: [ExactString: Bucket] = [:]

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
    var bucket: Bucket
    if let known = buckets[name] {
      bucket = known
    } else {
      if buckets.count >= RateLimiter.bucketCountMax { makeRoom(now: now) }
      bucket = Bucket(tokens: burst, updatedAt: now)
    }
    let elapsed = now > bucket.updatedAt ? Double(now - bucket.updatedAt) / 1e9 : 0
    bucket.tokens = min(burst, bucket.tokens + elapsed * rate)
    bucket.updatedAt = now
    defer { buckets[name] = bucket }
    guard bucket.tokens >= 1 else {
      return .refused(retryAfterSeconds: max(1, Int(((1 - bucket.tokens) / rate).rounded(.up))))
    }
    bucket.tokens -= 1
    return .allowed
  }

  var trackedUserCount: Int { buckets.count }

  private mutating func makeRoom(now: UInt64) {
    let refillNanoseconds = UInt64(burst / ratePerSecond * 1e9)
    buckets = buckets.filter { now < $0.value.updatedAt + refillNanoseconds }
    if buckets.count > RateLimiter.bucketCountMax / 2 { buckets = [:] }
  }
}
