import Async

/// Runs `work` with a timeout.
///
/// - Parameter responder: The party whose answer is awaited, which the error message names.
/// - Throws: `requestTimeout` if the time runs out, in which case `work` is cancelled.
public func within<Value: Sendable>(
  _ time: Duration, _ responder: String? = nil, _ work: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  if let value = try await withTimeout(time, work) { return value }
  let problem = responder.map { "\($0) did not answer within" } ?? "it has taken more than"
  throw APIError(.requestTimeout, "\(problem) \(time.components.seconds) s")
}

extension Timestamp {
  /// How long to sleep towards this time before checking the clock again. It is capped because a sleep does not notice
  /// that the clock was set.
  public var timeToSleep: Duration { min(self - .now(), .seconds(10)) }
}
