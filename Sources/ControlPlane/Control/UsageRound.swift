import Model

/// One reading of the usage of every workload that runs on this node.
public struct UsageRound: Sendable {
  /// The usage of one workload.
  public struct Reading: Sendable {
    public var key: ResourceKey
    public var annotations: [String: String]
    /// The workload that contains this one, and whose usage includes it.
    public var host: WorkloadID?
    public var usage: WorkloadUsage
    public var at: ContinuousClock.Instant

    public init(
      key: ResourceKey, annotations: [String: String], host: WorkloadID?, usage: WorkloadUsage,
      at: ContinuousClock.Instant
    ) {
      self.key = key
      self.annotations = annotations
      self.host = host
      self.usage = usage
      self.at = at
    }
  }

  /// The time at which the round ended. All of its workloads existed then.
  public var at: Timestamp
  public var readings: [WorkloadID: Reading] = [:]

  public init(at: Timestamp) { self.at = at }
}
