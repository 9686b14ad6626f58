import AppABI
import Async

/// Rate limits for one app, by rate class. Each bucket holds one second's calls and is refilled at most every 20 ms.
struct TokenBuckets {
  /// Calls per second, by class.
  private(set) var rates: [Int]
  private var buckets: [TokenBucket]
  private var filledAt: Int64

  /// - Parameters:
  ///   - overrides: rates that differ from the class's own; 0: no calls are allowed.
  ///   - now: milliseconds.
  init(overrides: [RateClass: Int] = [:], now: Int64) {
    rates = RateClass.allCases.map { max(0, overrides[$0] ?? $0.callsPerSecond) }
    buckets = rates.map { _ in TokenBucket() }
    filledAt = now
  }

  /// Takes a token. False if there is none.
  mutating func take(_ rate: RateClass, now: Int64) -> Bool {
    if now - filledAt >= 20 { filledAt = now }
    let index = Int(rate.rawValue)
    return buckets[index].take(perSecond: Double(rates[index]), burst: Double(rates[index]), now: filledAt * 1_000_000)
  }
}
