import Async

/// Decides which request each agent is prompted with next, given its earlier failures and its hourly limit.
struct TurnSchedule {
  enum Decision {
    /// No request waits, or all are paused.
    case idle
    case limitReached(promptCount: Int)
    case prompt(AgentRequest)
  }

  /// The time during which an agent is not prompted with a request again.
  private struct Pause {
    let end: ContinuousClock.Instant
    let failureCount: Int
  }

  /// Every turn costs money, so the delay before a failed one is repeated grows.
  private static let backoff = Backoff(first: .seconds(5), last: .seconds(3600))
  /// The period to which `turnsPerHour` applies.
  private static let limitPeriod = Duration.seconds(3600)

  /// The pauses by agent, and then by the name of the request.
  private var pauses: [String: [String: Pause]] = [:]
  /// The times at which each agent was prompted recently.
  private var promptTimes: [String: [ContinuousClock.Instant]] = [:]

  var hasPauses: Bool { pauses.values.contains { !$0.isEmpty } }

  /// Returns whether a request that still waits for the agent has failed.
  func hasFailures(_ agent: String) -> Bool { pauses[agent, default: [:]].values.contains { $0.failureCount > 0 } }

  /// Chooses the first request that is not paused, and forgets the pauses of requests that no longer wait.
  mutating func next(
    for agent: String, among requests: [AgentRequest], turnsPerHour: Int, at now: ContinuousClock.Instant
  )
    -> Decision
  {
    let remainingPauses = pauses[agent, default: [:]].filter { name, _ in requests.contains { $0.name == name } }
    pauses[agent] = remainingPauses
    let request = requests.first { request in remainingPauses[request.name].map { $0.end <= now } ?? true }
    guard let request else { return .idle }
    let recentPrompts = promptTimes[agent, default: []].filter { now - $0 < Self.limitPeriod }
    promptTimes[agent] = recentPrompts
    guard recentPrompts.count < turnsPerHour else { return .limitReached(promptCount: recentPrompts.count) }
    return .prompt(request)
  }

  mutating func recordPrompt(of agent: String, at now: ContinuousClock.Instant) {
    assert(promptTimes[agent]?.last ?? now <= now, "prompts are recorded in the order of their times")
    promptTimes[agent, default: []].append(now)
  }

  /// Pauses a recurring request after it has succeeded.
  mutating func pause(_ request: AgentRequest, of agent: String, until end: ContinuousClock.Instant) {
    pauses[agent, default: [:]][request.name] = Pause(end: end, failureCount: 0)
  }

  /// Pauses a request that has failed, and returns how often it has failed in a row.
  mutating func recordFailure(of request: AgentRequest, by agent: String, at now: ContinuousClock.Instant) -> Int {
    let failureCount = (pauses[agent]?[request.name]?.failureCount ?? 0) + 1
    let end = now + Self.backoff.delay(failures: failureCount)
    pauses[agent, default: [:]][request.name] = Pause(end: end, failureCount: failureCount)
    return failureCount
  }

  mutating func forgetPauses(ofAgentsBesides names: Set<String>) { pauses = pauses.filter { names.contains($0.key) } }
}
