import Model
import Synchronization

/// Opens once; tasks wait for that.
final class Latch: Sendable {
  private struct State {
    var isOpen = false
    var waiting: [Int: AsyncStream<Void>.Continuation] = [:]
    var count = 0
  }

  private let state = Mutex(State())

  var isOpen: Bool { state.withLock { $0.isOpen } }

  func open() {
    let waiting = state.withLock { state in
      state.isOpen = true
      return state.waiting.values
    }
    for waiter in waiting { waiter.finish() }
  }

  func wait() async throws {
    let (stream, waiter) = AsyncStream.makeStream(of: Void.self)
    let number: Int? = state.withLock { state in
      guard !state.isOpen else { return nil }
      state.count += 1
      state.waiting[state.count] = waiter
      return state.count
    }
    guard let number else { return }
    for await _ in stream {}
    state.withLock { $0.waiting[number] = nil }
    try Task.checkCancellation()
  }
}

/// The outcome of whichever ends first; the other one is cancelled.
func race<Value: Sendable>(
  _ first: @escaping @Sendable () async throws -> Value, against second: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  try await withThrowingTaskGroup(of: Value.self) { group in
    group.addTask(operation: first)
    group.addTask(operation: second)
    defer { group.cancelAll() }
    guard let value = try await group.next() else { throw CancellationError() }
    return value
  }
}

/// - Parameter who: for the error when the time is over.
func within<Value: Sendable>(
  _ time: Duration, _ who: String, _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  try await race(body) {
    try await Task.sleep(for: time)
    throw APIError(.requestTimeout, "\(who) did not answer within \(time.components.seconds) s")
  }
}

func untilCancelled() async throws { try await Latch().wait() }
