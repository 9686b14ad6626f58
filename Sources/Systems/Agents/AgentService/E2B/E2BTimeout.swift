import Async
import Model

/// The timer that ends a sandbox of E2B's API. The deadline itself is in the specification, so it outlasts the daemon.
final class E2BTimeout {
  /// A timeout, by the dates of its start and its end.
  struct Span: Equatable {
    var setAt: Timestamp
    var endsAt: Timestamp
  }

  /// The longest sleep before the remaining time is computed again.
  private static let sleepMax = Duration.seconds(60)
  private static let retryDelay = Duration.seconds(10)

  private var timer: (span: Span, task: Task<Void, any Error>)?
  private let context: AgentContext

  init(_ context: AgentContext) { self.context = context }

  /// Calls `expire` once the length of the span has really passed, whatever the wall clock says, and again until it
  /// succeeds. Another span or `nil` cancels the earlier one.
  func schedule(_ span: Span?, expire: @escaping @Sendable (_ deadline: Timestamp) async throws -> Void) {
    guard span != timer?.span else { return }
    timer.take()?.task.cancel()
    guard let span else { return }
    let task = Task { [context] in
      while true {
        while case let left = span.endsAt - span.setAt - context.fleet.clock.age(of: span.setAt), left > .zero {
          try await Task.sleep(for: min(left, E2BTimeout.sleepMax))
        }
        // Nothing can be written until the daemon serves.
        try await context.fleet.entrance.wait { $0 != nil }
        do { return try await expire(span.endsAt) } catch {
          if !Task.isCancelled { context.warn("cannot end a sandbox at its timeout", error) }
          try await Task.sleep(for: E2BTimeout.retryDelay)
        }
      }
    }
    timer = (span, task)
  }

  /// Stops the timer. Scheduling the same span again does not restart it.
  func cancel() { timer?.task.cancel() }
}
