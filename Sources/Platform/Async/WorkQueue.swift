import Synchronization

/// Wakes one consumer and tells it which keys need work. Keys that arrive during a round are merged into one more
/// round.
///
/// A consumer that always looks at everything uses `Never` as the key.
public final class WorkQueue<Key: Hashable & Sendable>: Sendable {
  private let keys = Mutex<Set<Key>>([])
  private let wakeups = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  public init() {}

  public func add(_ added: some Sequence<Key>) {
    let added = Array(added)
    keys.withLock { $0.formUnion(added) }
    if !added.isEmpty { wake() }
  }

  /// Requests a round without adding a key.
  @Sendable public func wake() { wakeups.continuation.yield() }

  /// Ends ``run(pause:isolation:_:)`` after the round that is pending.
  public func finish() { wakeups.continuation.finish() }

  /// Runs rounds until the task is cancelled or ``finish()`` is called. Call this method only once.
  ///
  /// - Parameters:
  ///   - pause: The time to wait after each round, so that rapid changes are handled together.
  ///   - round: Handles the keys. It returns the time after which it must run again even if nothing wakes it.
  public func run(
    pause: Duration = .zero, isolation: isolated (any Actor)? = #isolation, _ round: (Set<Key>) async -> Duration?
  ) async {
    var timer: Task<Void, any Error>?
    defer { timer?.cancel() }
    for await _ in wakeups.stream where !Task.isCancelled {
      timer?.cancel()
      let due = keys.withLock { exchange(&$0, with: []) }
      timer = await round(due).map { delay in
        Task {
          try await Task.sleep(long: delay)
          self.wake()
        }
      }
      if pause > .zero { try? await Task.sleep(for: pause) }
    }
  }
}
