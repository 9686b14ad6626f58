import Linux

/// Nanoseconds since 1970-01-01T00:00:00Z.
public typealias WallTime = UInt64

/// The memory limit that was exceeded.
public enum MemoryLimitScope: Sendable, Equatable {
  case process(bytes: UInt64)
  case cell(bytes: UInt64)
  /// No limit of a cell or process: the machine, or a control group above the daemon's, ran out of memory.
  case node
}

/// How a process ended.
public enum ExitReason: Sendable, Equatable {
  case code(Int32)
  case signal(Int32)
  case outOfMemory(MemoryLimitScope)
  /// It never ran. `step` says what was tried, `message` is the kernel's error.
  case startFailed(step: String, message: String)
  /// The supervisor of its cell ended, and every process of the cell with it.
  case cellLost

  public var isSuccess: Bool { self == .code(0) }
}

extension ExitReason: CustomStringConvertible {
  public var description: String {
    switch self {
    case .code(let code): "exit code \(code)"
    case .signal(let signal): "signal \(signal)"
    case .outOfMemory(.process(let bytes)): "out of memory: the process's limit of \(bytes) bytes"
    case .outOfMemory(.cell(let bytes)): "out of memory: the cell's limit of \(bytes) bytes"
    case .outOfMemory(.node): "out of memory: the host or machine that it runs on"
    case .startFailed(let step, let message): "\(step): \(message)"
    case .cellLost: "the cell's supervisor died"
    }
  }
}

public enum ProcessState: Sendable, Equatable {
  case starting
  /// `pid` in the node's pid namespace.
  case running(pid: Int32, startedAt: WallTime)
  case exited(ExitReason, startedAt: WallTime, at: WallTime)

  public var isRunning: Bool { if case .exited = self { false } else { true } }
  public var exitReason: ExitReason? { if case .exited(let reason, _, _) = self { reason } else { nil } }
  public var pid: Int32? { if case .running(let pid, _) = self { pid } else { nil } }
}

/// The observed state of a process.
public struct ProcessStatus: Sendable, Equatable {
  public var configuration: ProcessConfiguration
  public var state: ProcessState
  /// Pid of the last run on the node; 0 when it is not known.
  public var pid: Int32
  /// The same as processes of the cell see it.
  public var innerPid: Int32
  /// CPU time and peak memory of the whole run; known after its end.
  public var usage: ProcessUsage?
  /// Bytes of output that could not be written to the log (disk full).
  public var logBytesDropped: UInt64

  public init(
    configuration: ProcessConfiguration, state: ProcessState, pid: Int32, innerPid: Int32, usage: ProcessUsage?,
    logBytesDropped: UInt64
  ) {
    self.configuration = configuration
    self.state = state
    self.pid = pid
    self.innerPid = innerPid
    self.usage = usage
    self.logBytesDropped = logBytesDropped
  }
}

public struct ProcessUsage: Sendable, Equatable {
  public var userMicroseconds: UInt64
  public var systemMicroseconds: UInt64
  public var peakMemoryBytes: UInt64
}

public struct CellStatus: Sendable, Equatable {
  public enum Phase: String, Sendable { case running, paused, lost }

  /// Whether its ports take new clients.
  public struct Serving: Sendable, Equatable {
    /// nil: not known, as after a restart of the daemon.
    public var isOn: Bool?
    /// Rises with each change, so that reports can be ordered.
    public var changeCount = 0

    public init(isOn: Bool? = nil) { self.isOn = isOn }
  }

  public var configuration: CellConfiguration
  public var phase: Phase
  /// Pid of the supervisor on the node; 0 when lost.
  public var supervisorPid: Int32
  /// The ports that are actually open.
  public var ports: [PublishedPort]
  public var serving: Serving
  /// What is wrong at present although the cell runs, such as a port in use by another program; a message for users.
  public var notice: String?
  /// Ordered by id.
  public var processes: [ProcessStatus]
}

/// An event on the node; the events of one cell arrive in order.
public enum NodeEvent: Sendable, Equatable {
  case cellCreated(String)
  case cellRemoved(String)
  /// The supervisor ended without a request to do so; its processes are gone.
  case cellLost(String)
  case cellPaused(String, Bool)
  /// Its `notice` or `serving` changed.
  case cellChanged(String)
  case process(cell: String, process: String, ProcessState)
  case processRemoved(cell: String, process: String)
}

/// Resource usage of a cell or a process.
public typealias NodeStats = CgroupStats
