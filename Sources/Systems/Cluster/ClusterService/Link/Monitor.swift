import Synchronization
import System

/// A value that tasks change, and for whose states they wait.
final class Monitor<Value: Sendable>: Sendable {
  private struct State {
    var value: Value
    var waiting: [AsyncStream<Void>.Continuation] = []
  }

  private let state: Mutex<State>

  init(_ value: Value) { state = Mutex(State(value: value)) }

  var value: Value { state.withLock { $0.value } }

  @discardableResult
  func update<Result: Sendable>(_ change: (inout Value) throws -> Result) rethrows -> Result {
    let (result, waiting) = try state.withLock { state in
      let result = try change(&state.value)
      defer { state.waiting = [] }
      return (result, state.waiting)
    }
    for continuation in waiting { continuation.finish() }
    return result
  }

  /// Tries again after every change, until `attempt` has a result. It changes nothing while it has none.
  @discardableResult
  func when<Result: Sendable>(_ attempt: (inout Value) throws -> Result?) async throws -> Result {
    while true {
      var change: AsyncStream<Void>?
      let result = try state.withLock { state -> Result? in
        if let result = try attempt(&state.value) { return result }
        let (stream, continuation) = AsyncStream.makeStream(of: Void.self)
        state.waiting.append(continuation)
        change = stream
        return nil
      }
      if let result {
        update { _ in }
        return result
      }
      if let change { for await _ in change {} }
      guard Task.isCancelled else { continue }
      // Empties the list of those who wait, which would grow with every wait that times out.
      update { _ in }
      throw CancellationError()
    }
  }

  func wait(until condition: (Value) -> Bool) async throws { try await when { condition($0) ? true : nil } }
}

/// A bounded queue between tasks. Cancelling a task that waits at it loses nothing.
final class Channel<Element: Sendable>: Sendable {
  private struct State {
    var elements: [Element] = []
    var end: Result<Void, any Error>?
  }

  private let capacity: Int
  private let state = Monitor(State())

  init(capacity: Int) { self.capacity = capacity }

  var isEmpty: Bool { state.value.elements.isEmpty }
  var failure: (any Error)? { if case .failure(let error) = state.value.end { error } else { nil } }

  /// Waits for room.
  func send(_ element: Element) async throws {
    try await state.when { state -> Bool? in
      if let end = state.end {
        try end.get()
        throw CancellationError()
      }
      guard state.elements.count < capacity else { return nil }
      state.elements.append(element)
      return true
    }
  }

  /// Does not wait; the caller bounds how many there are.
  func post(_ element: Element) { state.update { if $0.end == nil { $0.elements.append(element) } } }

  /// `nil` at the end. What was sent before the end is still received.
  func receive() async throws -> Element? {
    try await state.when { state -> Element?? in
      if !state.elements.isEmpty { return state.elements.removeFirst() }
      return try state.end?.map { _ in Element?.none }.get()
    }
  }

  /// Only the first call counts.
  func finish(throwing error: (any Error)? = nil) {
    state.update { $0.end = $0.end ?? error.map { .failure($0) } ?? .success(()) }
  }
}

typealias Job = @Sendable () async throws -> Void

/// Runs the jobs, off the event loops, until the first one ends.
func race(_ jobs: [Job]) async throws {
  try await withThrowingTaskGroup(of: Void.self) { group in
    for job in jobs { group.addTask(executorPreference: globalConcurrentExecutor) { try await job() } }
    defer { group.cancelAll() }
    try await group.next()
  }
}

/// Returns when `job` does, or after that time.
func wait(atMost time: Duration, for job: @escaping Job) async throws {
  try await race([job, { try await Task.sleep(for: time) }])
}

func untilCancelled() async throws { try await Monitor(false).wait { $0 } }

/// For calls that block.
func onThread<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
  try await Thread.run(name: "cluster") { Result(catching: work) }.get()
}
