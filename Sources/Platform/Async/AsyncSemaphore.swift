import Synchronization

/// An asynchronous counting semaphore that admits tasks in the order of their arrival. A cancelled task keeps waiting.
public final class AsyncSemaphore: Sendable {
  private struct State {
    var freePermits: Int
    /// The back of the queue, with the oldest waiter first.
    var newWaiters: [CheckedContinuation<Void, Never>] = []
    /// The front of the queue, with the oldest waiter last.
    var oldWaiters: [CheckedContinuation<Void, Never>] = []

    mutating func takePermit() -> Bool {
      guard freePermits > 0 else { return false }
      freePermits -= 1
      return true
    }
  }

  private let state: Mutex<State>

  public init(_ count: Int) { state = Mutex(State(freePermits: count)) }

  /// Takes a permit, and suspends only if none is free.
  public func enter(isolation: isolated (any Actor)? = #isolation) async {
    if state.withLock({ $0.takePermit() }) { return }
    await withCheckedContinuation { continuation in
      state.withLock { state in
        if state.takePermit() { continuation.resume() } else { state.newWaiters.append(continuation) }
      }
    }
  }

  /// Returns a permit, which goes to the task that has waited longest.
  public func leave() {
    state.withLock { state in
      if state.oldWaiters.isEmpty { state.oldWaiters = exchange(&state.newWaiters, with: []).reversed() }
      if let waiter = state.oldWaiters.popLast() { waiter.resume() } else { state.freePermits += 1 }
    }
  }
}
