import Async

/// - Parameter who: whose answer is awaited, for the error.
/// - Throws: `requestTimeout` when the time is over; `work` is cancelled then.
public func within<Value: Sendable>(
  _ time: Duration, _ who: String? = nil, _ work: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  if let value = try await atMost(time, work) { return value }
  let problem = who.map { "\($0) did not answer within" } ?? "it has taken more than"
  throw APIError(.requestTimeout, "\(problem) \(time.components.seconds) s")
}

extension Timestamp {
  /// How long to sleep before looking at the clock again: a sleep does not notice that the clock was set.
  public var timeToSleep: Duration { min(self - .now(), .seconds(10)) }
}
