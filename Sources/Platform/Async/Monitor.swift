import Synchronization

/// A value behind a lock. Tasks can change it, and wait until it meets a condition.
public final class Monitor<Value: Sendable>: Sendable {
  private struct State {
    var value: Value
    var waiters: [(id: Int, continuation: AsyncStream<Void>.Continuation)] = []
    var lastWaiterID = 0
  }

  private let state: Mutex<State>

  public init(_ value: Value) { state = Mutex(State(value: value)) }

  public var value: Value { state.withLock { $0.value } }

  /// Changes the value and wakes all waiting tasks.
  @discardableResult
  public func update<Result: Sendable>(_ change: (inout Value) throws -> Result) rethrows -> Result {
    let (result, waiters) = try state.withLock { state in
      let result = try change(&state.value)
      defer { state.waiters = [] }
      return (result, state.waiters)
    }
    for (_, continuation) in waiters { continuation.finish() }
    return result
  }

  /// Calls `attempt` now and after every change until it returns a result, and returns that result.
  ///
  /// `attempt` must not change the value when it returns `nil`, because other waiters are not woken in that case.
  @discardableResult
  public func when<Result: Sendable>(_ attempt: (inout Value) throws -> Result?) async throws -> Result {
    while true {
      var change: AsyncStream<Void>?
      var id = 0
      let result = try state.withLock { state -> Result? in
        if let result = try attempt(&state.value) { return result }
        let (stream, continuation) = AsyncStream.makeStream(of: Void.self)
        state.lastWaiterID += 1
        id = state.lastWaiterID
        state.waiters.append((id, continuation))
        change = stream
        return nil
      }
      if let result {
        // The attempt may have changed the value, so the other waiters must look again.
        update { _ in }
        return result
      }
      if let change { for await _ in change {} }
      guard Task.isCancelled else { continue }
      // A cancelled waiter removes itself, or the list would grow with every wait that times out. It does not wake the
      // other waiters, because there may be thousands.
      state.withLock { state in
        if let index = state.waiters.lastIndex(where: { $0.id == id }) { state.waiters.remove(at: index) }
      }
      throw CancellationError()
    }
  }

  public func wait(until condition: (Value) -> Bool) async throws { try await when { condition($0) ? true : nil } }

  /// Waits until the value meets the condition. Returns `false` if the time runs out or the task is cancelled first.
  @discardableResult
  public func wait(atMost time: Duration, until condition: @escaping @Sendable (Value) -> Bool) async -> Bool {
    if condition(value) { return true }
    return (try? await withTimeout(time) { try await self.wait(until: condition) }) != nil
  }
}

/// A one-time signal. Tasks wait until it is opened, and it never closes again.
public final class Latch: Sendable {
  private let state = Monitor(false)

  public init() {}

  public var isOpen: Bool { state.value }

  public func open() { state.update { $0 = true } }

  @Sendable public func wait() async throws { try await state.wait { $0 } }
}
