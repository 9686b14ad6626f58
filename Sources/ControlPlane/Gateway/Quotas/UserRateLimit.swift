import Model
import Net
import Synchronization
import Telemetry

/// Limits the number of requests per second of each user.
final class UserRateLimit: Sendable {
  private let limiter: Mutex<RateLimiter>
  private let defaultRate: Double
  private let quotas: OwnerQuotas
  private let refusals: Counter

  /// - Parameters:
  ///   - requestsPerSecond: the rate for users whose quotas set none.
  ///   - refusals: the metric that counts refused requests.
  init(requestsPerSecond: Double, burst: Int, quotas: OwnerQuotas, refusals: Counter) {
    limiter = Mutex(RateLimiter(ratePerSecond: requestsPerSecond, burst: burst))
    defaultRate = requestsPerSecond
    self.quotas = quotas
    self.refusals = refusals
  }

  /// Counts a request, and throws `rateLimited` if it exceeds the user's rate.
  func countRequest(of user: String) throws(APIError) {
    let now = MonotonicInstant.now.nanoseconds
    let quota = quotas.limits(of: user)[.requestsPerSecond]
    let ownRate = quota == .max ? nil : Double(quota)
    let decision = limiter.withLock { $0.take(user, now: now, ownRate: ownRate) }
    guard case .refused(let seconds) = decision else { return }
    refusals.increment()
    throw APIError(
      .rateLimited,
      "more than \(Int(ownRate ?? defaultRate)) requests per second (in the daemon's configuration: "
        + "rate.requestsPerSecond, or for this user only quotas.users.\(user).requestsPerSecond)",
      retryAfterSeconds: seconds)
  }
}
