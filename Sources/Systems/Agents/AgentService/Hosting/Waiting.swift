import Model
import System

/// - Throws: `requestTimeout` when the time is over; `work` is cancelled then.
func within<Value: Sendable>(_ time: Duration, _ work: @escaping @Sendable () async throws -> Value) async throws
  -> Value
{
  try await race(work) {
    try await Task.sleep(for: time, clock: .suspending)
    return APIError(.requestTimeout, "it has taken more than \(time.components.seconds) s")
  }
}

/// The result of `work`, unless `interruption` returns first.
func race<Value: Sendable>(
  _ work: @escaping @Sendable () async throws -> Value, _ interruption: @escaping @Sendable () async throws -> any Error
)
  async throws -> Value
{
  try await withThrowingTaskGroup(of: Value.self) { group in
    group.addTask(operation: work)
    group.addTask { throw try await interruption() }
    defer { group.cancelAll() }
    for try await value in group { return value }
    throw CancellationError()
  }
}

/// Waits for work that others share: a caller who is cancelled leaves, and the work goes on.
func leavable<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
  let (results, result) = AsyncThrowingStream.makeStream(of: Value.self)
  Task { do { result.yield(try await work()) } catch { result.finish(throwing: error) } }
  for try await value in results { return value }
  throw CancellationError()
}

/// Runs work that blocks on a thread of its own.
func blocking<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
  try await Thread.run(name: "agent") { Result(catching: work) }.get()
}

extension Error {
  /// For users.
  var reason: String { (self as? APIError)?.message ?? "\(self)" }
}

extension String {
  /// The start of a runtime's text, without control characters.
  func printable(_ limit: Int) -> String {
    String(UnicodeScalarView(unicodeScalars.prefix(limit).map { $0.properties.generalCategory == .control ? " " : $0 }))
  }
}
