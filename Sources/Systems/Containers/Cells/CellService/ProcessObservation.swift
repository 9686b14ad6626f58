import Control
import Model

/// The observed state of a process on the node.
public struct ProcessObservation: WorkloadObservation, Equatable {
  public var workload: WorkloadID
  public var cell: WorkloadID
  /// ``ProcessSpec/fingerprint`` of the specification it was started from.
  public var fingerprint: Fingerprint
  public var run: ProcessRun
  /// `nil` while it runs.
  public var exit: ProcessExit?
  /// Bytes of output that could not be written to its log.
  public var droppedOutputBytes: Int64
  /// `nil`: it is not probed.
  var health: ProcessHealth?
  /// Higher for later results of probes.
  var healthChangeCount = 0

  public init(
    workload: WorkloadID, cell: WorkloadID, fingerprint: Fingerprint, run: ProcessRun, exit: ProcessExit? = nil,
    droppedOutputBytes: Int64 = 0
  ) {
    self.workload = workload
    self.cell = cell
    self.fingerprint = fingerprint
    self.run = run
    self.exit = exit
    self.droppedOutputBytes = droppedOutputBytes
  }

  public var host: WorkloadID? { cell }
  public var isRunning: Bool { exit == nil }

  public func isOlder(than other: ProcessObservation) -> Bool {
    guard run == other.run else { return run.startedAt < other.run.startedAt }
    return isRunning && (!other.isRunning || healthChangeCount < other.healthChangeCount)
  }

  public var removal: any NodeCommand {
    isRunning ? CellCommand.stopProcess(workload, cell: cell, StopRule()) : .removeProcess(workload, cell: cell)
  }
}

/// One run of a process, told apart from earlier and later ones by its start time.
public struct ProcessRun: Sendable, Equatable {
  /// The pid on the node; 0 when the node no longer knows it.
  public var pid: Int64
  public var startedAt: Timestamp

  public init(pid: Int64, startedAt: Timestamp) {
    self.pid = pid
    self.startedAt = startedAt
  }

  public static func == (left: ProcessRun, right: ProcessRun) -> Bool { left.startedAt == right.startedAt }
}

public struct ProcessExit: Sendable, Equatable {
  public enum Cause: Sendable, Equatable {
    case exited(code: Int32)
    case signaled(Int32)
    /// Killed by the kernel's OOM killer. `bytes` is the limit that was reached, if the node knows it.
    case outOfMemory(MemoryScope, bytes: Int64?)
    /// The program could not be executed; the text says what was tried and the kernel's error.
    case startFailed(String)
    /// It is gone and its exit was not observed, as after a reboot of the machine.
    case lost
  }

  public enum MemoryScope: String, Sendable {
    case process = "Process"
    case cell = "Cell"
    case node = "Node"
  }

  public var cause: Cause
  public var at: Timestamp

  public init(_ cause: Cause, at: Timestamp) {
    self.cause = cause
    self.at = at
  }
}
