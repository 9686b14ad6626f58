import Synchronization

/// Lets a number of tasks in at a time, in the order of their arrival. A task that is cancelled waits on.
public final class Turns: Sendable {
  private struct State {
    var free: Int
    var arriving: [CheckedContinuation<Void, Never>] = []
    /// Last first.
    var next: [CheckedContinuation<Void, Never>] = []

    mutating func take() -> Bool {
      guard free > 0 else { return false }
      free -= 1
      return true
    }
  }

  private let state: Mutex<State>

  public init(_ count: Int) { state = Mutex(State(free: count)) }

  /// Does not suspend if there is room.
  public func enter(isolation: isolated (any Actor)? = #isolation) async {
    if state.withLock({ $0.take() }) { return }
    await withCheckedContinuation { continuation in
      state.withLock { state in
        if state.take() { continuation.resume() } else { state.arriving.append(continuation) }
      }
    }
  }

  public func leave() {
    state.withLock { state in
      if state.next.isEmpty { state.next = exchange(&state.arriving, with: []).reversed() }
      if let waiting = state.next.popLast() { waiting.resume() } else { state.free += 1 }
    }
  }
}
