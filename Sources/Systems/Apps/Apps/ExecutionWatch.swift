import System
import Wasmtime

/// Enforces the limits on an app's processor time, which is unaffected by load from other processes. Used by the app's
/// thread only.
final class ExecutionWatch {
  private let limit: Int64
  private let percent: Int64
  private let waker: Waker
  /// Processor time at the end of the last wait; `nil`: taken at the next tick.
  private var began: Int64?
  private var windowBegan = SystemClock.monotonic
  private var usedBefore: Int64

  /// - Parameters:
  ///   - limit: between two calls that wait.
  ///   - percent: of one processor over a second; `nil`: no limit.
  init(limit: Duration, percent: Int?, waker: Waker) {
    let (seconds, attoseconds) = limit.components
    self.limit = seconds * 1_000_000_000 + attoseconds / 1_000_000_000
    self.percent = Int64(percent.map { max(1, $0) } ?? 0)
    self.waker = waker
    usedBefore = SystemClock.thread
  }

  /// Restarts the execution timeout.
  func restart() { began = nil }

  /// Called every few milliseconds while the app computes.
  func tick() -> Trap.Reason? {
    let used = SystemClock.thread
    let began = began ?? used
    self.began = began
    if used - began >= limit { return .deadline }
    if percent > 0, percent < 100 { holdUp(used) }
    return nil
  }

  /// Pauses the app if it has used more than its share.
  private func holdUp(_ used: Int64) {
    let now = SystemClock.monotonic
    let allowedAt = windowBegan + (used - usedBefore) * 100 / percent
    if allowedAt > now { waker.wait(until: min(allowedAt, now + 1_000_000_000)) }
    if now - windowBegan > 1_000_000_000 {
      windowBegan = SystemClock.monotonic
      usedBefore = used
    }
  }
}
