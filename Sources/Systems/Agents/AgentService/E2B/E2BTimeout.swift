import Async
import Model

/// The timer that ends a sandbox of E2B's API. The deadline itself is in the specification, so it outlasts the daemon.
final class E2BTimeout {
  /// The longest sleep before the wall clock is read again, since that may be set meanwhile.
  private static let sleepMax = Duration.seconds(60)
  private static let retryDelay = Duration.seconds(10)

  private var timer: (deadline: Timestamp, task: Task<Void, any Error>)?
  private let context: AgentContext

  init(_ context: AgentContext) { self.context = context }

  /// Calls `expire` at the deadline, and again until it succeeds. Another deadline or `nil` cancels the earlier one.
  func schedule(at deadline: Timestamp?, expire: @escaping @Sendable (_ deadline: Timestamp) async throws -> Void) {
    guard deadline != timer?.deadline else { return }
    timer.take()?.task.cancel()
    guard let deadline else { return }
    let task = Task { [context] in
      while true {
        while deadline > .now() { try await Task.sleep(for: min(deadline - .now(), E2BTimeout.sleepMax)) }
        // Nothing can be written until the daemon serves.
        try await context.fleet.entrance.wait { $0 != nil }
        do { return try await expire(deadline) } catch {
          if !Task.isCancelled { context.warn("cannot end a sandbox at its timeout", error) }
          try await Task.sleep(for: E2BTimeout.retryDelay)
        }
      }
    }
    timer = (deadline, task)
  }

  /// Stops the timer. Scheduling the same deadline again does not restart it.
  func cancel() { timer?.task.cancel() }
}
