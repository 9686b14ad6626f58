/// The observed state of one workload. No observation means that nothing of it exists on the node.
public protocol WorkloadObservation: Sendable {
  var workload: WorkloadID { get }
  /// The workload that this one runs inside, and ends with.
  var host: WorkloadID? { get }
  /// Whether it uses CPU time at present.
  var isRunning: Bool { get }
  /// Whether it describes an earlier state than `other`: reports of one workload may overtake each other.
  func isOlder(than other: Self) -> Bool
  /// The next step to remove it when no resource declares it.
  var removal: any NodeCommand { get }
}

/// Of a workload whose removal erases data. It is removed only when the store has recorded that.
public protocol DataObservation: WorkloadObservation {
  /// False until its data has been created, and when that is lost.
  var hasData: Bool { get }
  /// Stops it and keeps its data; `nil`: it never runs.
  var halting: (any NodeCommand)? { get }
}

extension WorkloadObservation {
  public var host: WorkloadID? { nil }

  func isOlder(thanAny other: any WorkloadObservation) -> Bool { (other as? Self).map(isOlder) ?? false }
}
