import Async
import Model

/// When to restart a workload that has ended.
public struct RestartRule: Sendable, Equatable {
  public enum Policy: String, Sendable { case always, onFailure, never }

  public var policy: Policy
  public var backoff: Backoff
  public var resetAfter: Duration
  /// Number of restarts without a run of `resetAfter` in between, after which it has failed permanently.
  public var limit: Int64?

  public init(policy: Policy, backoff: Backoff, resetAfter: Duration, limit: Int64? = nil) {
    self.policy = policy
    self.backoff = backoff
    self.resetAfter = resetAfter
    self.limit = limit
  }

  /// Whether another start is allowed after that many short runs in a row.
  public func allows(quickEnds: Int64) -> Bool { limit.map { quickEnds <= $0 } ?? true }

  /// The number of short runs in a row, after one that lasted `lived`; `nil` for one that never started.
  public func quickEnds(_ before: Int64, lived: Duration?) -> Int64 {
    lived.map { $0 >= resetAfter } ?? false ? 1 : before + 1
  }

  /// Whether a start that was planned for `time` has to wait. A time further away than any backoff means that the clock
  /// was set back since.
  public func isWaiting(until time: Timestamp, at now: Timestamp) -> Bool {
    time > now && time - now <= max(backoff.first, backoff.last)
  }

  /// When the next start is due.
  public func restartAt(_ end: Timestamp, quickEnds: Int64) -> Timestamp {
    end + backoff.delay(failures: Int(quickEnds))
  }
}
