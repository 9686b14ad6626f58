import HTTP
import Synchronization
import Telemetry

/// The metrics that the proxy collects for one route.
final class RouteFigures: Sendable {
  struct Counts: Codable, Equatable, Sendable {
    var active = 0
    var retries = 0
    /// The number of responses, by the first digit of their status.
    var responses = [Int](repeating: 0, count: 6)
    var latencies = [UInt64](repeating: 0, count: Histogram.durations.count + 1)
    var seconds = 0.0
  }

  let active = Atomic(0)
  let retries = Atomic(0)
  private let counts = Mutex(Counts())

  func count(_ status: HTTPStatus) { counts.withLock { $0.responses[min(status.code / 100, 5)] += 1 } }

  func count(latency: Duration) {
    let parts = latency.components
    let seconds = Double(parts.seconds) + Double(parts.attoseconds) * 1e-18
    let bucket = Histogram.durations.firstIndex { seconds <= $0 } ?? Histogram.durations.count
    counts.withLock { counts in
      counts.latencies[bucket] += 1
      counts.seconds += seconds
    }
  }

  /// Returns the counts and resets them, except for the active requests. Returns `nil` if all are zero.
  func take() -> Counts? {
    var taken = counts.withLock { exchange(&$0, with: Counts()) }
    taken.active = active.load(ordering: .relaxed)
    taken.retries = retries.exchange(0, ordering: .relaxed)
    return taken == Counts() ? nil : taken
  }
}
