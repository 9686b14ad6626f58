extension SwarmState {
  /// How long after the last slot empty batches would change nothing but the time.
  public var idleTime: Duration {
    guard !needsLoads, open.allSatisfy(\.isUndecided) else { return .zero }
    let next = (open.map(\.time) + agentDeadlines.filter { $0 > time }).min() ?? .max
    return .milliseconds(next - min(next, time))
  }
}
