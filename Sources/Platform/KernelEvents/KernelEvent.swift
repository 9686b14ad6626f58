/// Something that the kernel reported about one process.
public struct KernelEvent: Sendable, Equatable {
  public enum Kind: Sendable, Equatable {
    /// A signal was sent to the process.
    ///
    /// - Parameters:
    ///   - number: signal(7).
    ///   - code: why it was sent: `si_code` of sigaction(2), such as `SI_USER` (0) for kill(2).
    ///   - sender: the process that sent it; `nil` for signals of the kernel, such as those of faults and timers.
    case signal(number: Int32, code: Int32, sender: Int32?, result: SignalResult)
    /// The process began, as a copy of `parent` (fork(2)), whose name it has until it executes a program. Threads are
    /// not reported, so that there is one `exited` for each `started`.
    case started(parent: Int32)
    /// The process executed a program (execve(2)) and now has its name.
    case executed
    /// The process ended, with all its threads.
    ///
    /// - Parameters:
    ///   - code: exit code; 0 if a signal ended it.
    ///   - signal: the signal that ended it; 0 if none did.
    case exited(code: Int32, signal: Int32)
    /// The kernel kills the process because memory ran out, on the machine or in its control group.
    case outOfMemory
  }

  /// What happened to a signal (`TRACE_SIGNAL_*` in include/trace/events/signal.h).
  public enum SignalResult: Int32, Sendable {
    case delivered = 0
    /// The process ignores the signal, or blocks it and would ignore it.
    case ignored = 1
    /// The same signal was already pending: the process receives one for both.
    case alreadyPending = 2
    /// Too many signals were queued for the process's user.
    case queueFull = 3
    /// Delivered, but too many were queued for the details, such as the sender, to reach the process.
    case detailsLost = 4
  }

  public struct Kinds: OptionSet, Sendable, Hashable {
    public var rawValue: UInt8

    public init(rawValue: UInt8) {
      self.rawValue = rawValue
    }

    public static let signals = Kinds(rawValue: 1)
    public static let starts = Kinds(rawValue: 2)
    public static let executions = Kinds(rawValue: 4)
    public static let exits = Kinds(rawValue: 8)
    public static let outOfMemory = Kinds(rawValue: 16)
    public static let all: Kinds = [.signals, .starts, .executions, .exits, .outOfMemory]
  }

  public var kind: Kind
  /// Nanoseconds since the Unix epoch.
  public var time: UInt64
  /// The cgroup v2 group of the process: the inode number of the group's directory. 0 if the process had already ended
  /// when the group was looked up, which happens only on kernels without type information (``KernelEvents``).
  public var cgroup: UInt64
  /// The process that the event is about; for signals the receiver. The pid on the node.
  public var process: Int32
  /// The pid of the process in its own pid namespace, which its program knows; 0 if unknown.
  public var innerProcess: Int32
  /// At most 15 bytes (`comm` in proc(5)).
  public var name: String

  public init(
    _ kind: Kind, time: UInt64, cgroup: UInt64, process: Int32, innerProcess: Int32, name: String
  ) {
    self.kind = kind
    self.time = time
    self.cgroup = cgroup
    self.process = process
    self.innerProcess = innerProcess
    self.name = name
  }
}

extension KernelEvent.Kind {
  public var option: KernelEvent.Kinds {
    switch self {
    case .signal: .signals
    case .started: .starts
    case .executed: .executions
    case .exited: .exits
    case .outOfMemory: .outOfMemory
    }
  }

  /// - Parameter status: as for wait(2).
  static func exited(status: Int32) -> KernelEvent.Kind { .exited(code: status >> 8 & 0xff, signal: status & 0x7f) }
}

/// An event with the control groups that contain its process: its own, that one's parent and so on; 0 above the root.
struct ObservedEvent {
  typealias Groups = InlineArray<8, UInt64>

  var event: KernelEvent
  var groups: Groups

  func isInside(_ wanted: Set<UInt64>) -> Bool {
    for index in groups.indices where groups[index] != 0 && wanted.contains(groups[index]) { return true }
    return false
  }
}
