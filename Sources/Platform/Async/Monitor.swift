import Synchronization

/// A value that tasks change, and for whose states they wait.
public final class Monitor<Value: Sendable>: Sendable {
  private struct State {
    var value: Value
    var waiting: [(number: Int, continuation: AsyncStream<Void>.Continuation)] = []
    var waitCount = 0
  }

  private let state: Mutex<State>

  public init(_ value: Value) { state = Mutex(State(value: value)) }

  public var value: Value { state.withLock { $0.value } }

  @discardableResult
  public func update<Result: Sendable>(_ change: (inout Value) throws -> Result) rethrows -> Result {
    let (result, waiting) = try state.withLock { state in
      let result = try change(&state.value)
      defer { state.waiting = [] }
      return (result, state.waiting)
    }
    for (_, continuation) in waiting { continuation.finish() }
    return result
  }

  /// Tries again after every change, until `attempt` has a result. It changes nothing while it has none.
  @discardableResult
  public func when<Result: Sendable>(_ attempt: (inout Value) throws -> Result?) async throws -> Result {
    while true {
      var change: AsyncStream<Void>?
      var number = 0
      let result = try state.withLock { state -> Result? in
        if let result = try attempt(&state.value) { return result }
        let (stream, continuation) = AsyncStream.makeStream(of: Void.self)
        state.waitCount += 1
        number = state.waitCount
        state.waiting.append((number, continuation))
        change = stream
        return nil
      }
      if let result {
        update { _ in }
        return result
      }
      if let change { for await _ in change {} }
      guard Task.isCancelled else { continue }
      // The list would grow with every wait that times out. The others sleep on, since there may be thousands.
      state.withLock { state in
        if let index = state.waiting.lastIndex(where: { $0.number == number }) { state.waiting.remove(at: index) }
      }
      throw CancellationError()
    }
  }

  public func wait(until condition: (Value) -> Bool) async throws { try await when { condition($0) ? true : nil } }

  /// - Returns: whether the condition has held within that time, and before the task was cancelled.
  @discardableResult
  public func wait(atMost time: Duration, until condition: @escaping @Sendable (Value) -> Bool) async -> Bool {
    if condition(value) { return true }
    return (try? await atMost(time) { try await self.wait(until: condition) }) != nil
  }
}

/// Opens once; tasks wait for that.
public final class Latch: Sendable {
  private let state = Monitor(false)

  public init() {}

  public var isOpen: Bool { state.value }

  public func open() { state.update { $0 = true } }

  @Sendable public func wait() async throws { try await state.wait { $0 } }
}
