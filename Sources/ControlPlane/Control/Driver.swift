import JSON
import Model

/// The interface between the control loop and one system on the node: it creates and removes workloads of its kinds,
/// and reports their observed state.
public protocol Driver: Sendable {
  associatedtype Command: NodeCommand

  /// The kinds that it handles.
  static var kinds: [ControlledKind] { get }

  /// - Returns: the observed state of the workload afterwards.
  func perform(_ command: Command) async -> Result<(any WorkloadObservation)?, NodeFailure>
  func list() async -> Result<[any WorkloadObservation], NodeFailure>
  /// Everything that happens after this call.
  func reports() -> AsyncStream<NodeReport>
  /// `nil` when its usage is not known.
  func usage(of workload: WorkloadID, in host: WorkloadID?) async -> WorkloadUsage?
  /// Status fields that change too often to be stored, for those workloads that exist on the node.
  func liveStatus(of workloads: [WorkloadID]) async -> [WorkloadID: JSONObject]
}

extension Driver {
  public func usage(of workload: WorkloadID, in host: WorkloadID?) async -> WorkloadUsage? { nil }
  public func liveStatus(of workloads: [WorkloadID]) async -> [WorkloadID: JSONObject] { [:] }

  /// - Returns: `nil` if the command belongs to another driver.
  func take(_ command: any NodeCommand) async -> Result<(any WorkloadObservation)?, NodeFailure>? {
    guard let command = command as? Command else { return nil }
    return await perform(command)
  }
}

/// An event on a node.
public enum NodeReport: Sendable {
  case observed(any WorkloadObservation)
  /// Nothing of the workload is left on the node.
  case vanished(WorkloadID)
  /// The values of a resource that workloads may refer to; `nil`: it is gone.
  case values(ResourceKey, ValueDigests?)
  /// Reports may have been missed.
  case stale
}

/// Current use of one workload.
public struct WorkloadUsage: Sendable, Equatable {
  public var cpuNanoseconds: UInt64
  public var memoryBytes: UInt64
  public var memoryLimitBytes: UInt64?
  /// Processes and threads.
  public var taskCount: Int
  /// Percent of the last ten seconds in which some process waited, by resource: `cpu`, `memory`, `io`.
  public var pressure: JSONObject = [:]
  /// These only grow while it runs. `nil`: the host does not count that for this workload.
  public var diskReadBytes: UInt64?
  public var diskWrittenBytes: UInt64?
  public var receivedBytes: UInt64?
  public var sentBytes: UInt64?
  public var loopbackBytes: UInt64?

  public init(cpuNanoseconds: UInt64, memoryBytes: UInt64, memoryLimitBytes: UInt64? = nil, taskCount: Int) {
    self.cpuNanoseconds = cpuNanoseconds
    self.memoryBytes = memoryBytes
    self.memoryLimitBytes = memoryLimitBytes
    self.taskCount = taskCount
  }
}
