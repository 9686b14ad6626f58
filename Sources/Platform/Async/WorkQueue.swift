import Synchronization

/// Wakes one consumer, and tells it which keys need work. What arrives during a round is merged into one further round.
/// A consumer that looks at everything has the key `Never`.
public final class WorkQueue<Key: Hashable & Sendable>: Sendable {
  private let keys = Mutex<Set<Key>>([])
  private let wakeups = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  public init() {}

  public func add(_ added: some Sequence<Key>) {
    let added = Array(added)
    keys.withLock { $0.formUnion(added) }
    if !added.isEmpty { wake() }
  }

  @Sendable public func wake() { wakeups.continuation.yield() }

  /// Ends ``run(pause:isolation:_:)`` after the round that is pending.
  public func finish() { wakeups.continuation.finish() }

  /// Until the task is cancelled, or ``finish()``. May be called once.
  ///
  /// - Parameters:
  ///   - pause: after each round, so that changes that come faster are handled together.
  ///   - round: returns after which time it must run again, even if nothing wakes it.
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
