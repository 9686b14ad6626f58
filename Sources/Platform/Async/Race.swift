/// Runs the jobs until the first one ends or fails. The others are cancelled, and awaited.
///
/// - Parameter executor: `nil`: the one that the caller prefers.
public func race(on executor: (any TaskExecutor)? = nil, _ jobs: [@Sendable () async throws -> Void]) async throws {
  try await first(of: jobs, on: executor)
}

/// The same for two that have a result.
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

/// The time does not pass while the host is suspended.
///
/// - Returns: `nil` if it takes longer; `work` is cancelled then.
@discardableResult
public func atMost<Value: Sendable>(
  _ time: Duration, _ work: @escaping @Sendable () async throws -> Value
) async throws -> Value? {
  let finished: @Sendable () async throws -> Value? = { .some(try await work()) }
  return try await race(finished) {
    try await Task.sleep(long: time, clock: .suspending)
    return .none
  }
}

/// Waits for work that others share: a caller who is cancelled leaves, and the work goes on.
public func leavable<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
  let (results, result) = AsyncThrowingStream.makeStream(of: Value.self)
  Task { do { result.yield(try await work()) } catch { result.finish(throwing: error) } }
  for try await value in results { return value }
  throw CancellationError()
}

public func untilCancelled() async throws { try await Latch().wait() }
