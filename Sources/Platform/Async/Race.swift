/// Runs the jobs concurrently until the first one returns or throws. The others are then cancelled and awaited.
///
/// - Parameter executor: The executor for the jobs, or `nil` for the one that the calling task prefers.
public func race(on executor: (any TaskExecutor)? = nil, _ jobs: [@Sendable () async throws -> Void]) async throws {
  try await first(of: jobs, on: executor)
}

/// Runs two jobs concurrently, and returns the result of the one that ends first. The other is cancelled and awaited.
public func race<Value: Sendable>(
  _ one: @escaping @Sendable () async throws -> Value, against other: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  try await first(of: [one, other], on: nil)
}

private func first<Value: Sendable>(
  of jobs: [@Sendable () async throws -> Value], on executor: (any TaskExecutor)?
) async throws -> Value {
  try await withThrowingTaskGroup(of: Value.self) { group in
    for job in jobs { group.addTask(executorPreference: executor, operation: job) }
    defer { group.cancelAll() }
    guard let value = try await group.next() else { throw CancellationError() }
    return value
  }
}

/// Runs `work` with a timeout. Time during which the host is suspended does not count.
///
/// - Returns: The result, or `nil` if the timeout expired and `work` was cancelled.
@discardableResult
public func withTimeout<Value: Sendable>(
  _ time: Duration, _ work: @escaping @Sendable () async throws -> Value
) async throws -> Value? {
  let finished: @Sendable () async throws -> Value? = { .some(try await work()) }
  return try await race(finished) {
    try await Task.sleep(long: time, clock: .suspending)
    return .none
  }
}

/// Runs `work` in a task of its own and waits for the result.
///
/// If the caller is cancelled, it stops waiting but the work continues. Use this for work that others also wait for.
public func shieldedFromCancellation<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws
  -> Value
{
  let (results, continuation) = AsyncThrowingStream.makeStream(of: Value.self)
  Task {
    do {
      continuation.yield(try await work())
    } catch {
      continuation.finish(throwing: error)
    }
  }
  for try await value in results { return value }
  throw CancellationError()
}

/// Suspends until the task is cancelled, and then throws `CancellationError`.
public func untilCancelled() async throws { try await Latch().wait() }
