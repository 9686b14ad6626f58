import Async
import HTTP
import Net

/// Limits the pings of a client. Pings sent along with content are used to measure the connection and are free; only
/// those without other traffic in between count.
struct PingAllowance {
  private let limits: HTTP2Limits
  private var bucket = TokenBucket()
  private var exchanges = 0

  init(_ limits: HTTP2Limits) { self.limits = limits }

  /// - Parameter exchanges: the session's count of other frames sent and received.
  /// - Returns: false if this ping exceeds the limit.
  mutating func take(at now: MonotonicInstant, exchanges: Int) -> Bool {
    if exchange(&self.exchanges, with: exchanges) != exchanges { bucket = TokenBucket() }
    return bucket.take(
      perSecond: Double(limits.pingsPerSecond), burst: Double(limits.pingBurst), now: Int64(now.nanoseconds))
  }
}
