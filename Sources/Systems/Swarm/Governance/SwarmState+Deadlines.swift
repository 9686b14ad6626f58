extension SwarmState {
  /// The time from the last slot to the next deadline. Until then, empty batches would change nothing but the time.
  public var idleTime: Duration {
    guard !needsLoads, open.allSatisfy(\.isUndecided) else { return .zero }
    let deadlines = open.map(\.time) + agentDeadlines.filter { $0 > time }
    let nextDeadline = deadlines.min() ?? .max
    guard nextDeadline > time else { return .zero }
    return .milliseconds(nextDeadline - time)
  }
}
