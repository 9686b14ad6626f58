import Glibc
import Net
import System

/// What the kernel reports about processes: signals, starts, ends and out-of-memory kills.
///
/// Small eBPF programs at tracepoints of the kernel write the events of wanted control groups to a ring buffer. They are
/// built for the running kernel from its type information (`CONFIG_DEBUG_INFO_BTF`); neither a compiler nor libbpf is
/// needed. Kernels without that offer less:
///
/// - Linux from 5.8 without type information: the process is looked up in /proc when the event is read, so that the
///   name and control group of one that has already been reaped can be unknown (`cgroup` is 0).
/// - Without eBPF, the same is true, and only starts, executions and exits are reported (``kinds``).
///
/// One object serves any number of streams. When it is released, the programs are removed and the streams end.
public final class KernelEvents: Sendable {
  public enum Element: Sendable, Equatable {
    case event(KernelEvent)
    /// So many events are missing here: the stream was not read for long, or they came faster than the daemon could
    /// read them. In the latter case, events of other control groups may be counted too.
    case lost(UInt64)
  }

  /// The kinds that are reported: those requested, without those that this kernel cannot report
  /// (``unavailableReason``).
  public let kinds: KernelEvent.Kinds

  private let loop: EventLoop
  private let ownsLoop: Bool
  private let listeners: Listeners
  private let pump: EventPump

  /// - Parameter loop: reads the events, which takes it a few microseconds each; nil: a thread of its own. That is also
  ///   used on kernels without type information, because looking up processes takes longer. It must outlive the object.
  public convenience init(kinds: KernelEvent.Kinds = .all, loop: EventLoop? = nil) throws(SystemError) {
    try self.init(kinds: kinds, loop: loop, methods: Method.all)
  }

  init(kinds: KernelEvent.Kinds, loop: EventLoop?, methods: [Method]) throws(SystemError) {
    guard KernelEvents.seesAllProcesses else {
      throw SystemError("watch processes", "from inside of a pid namespace", errno: ENOTSUP)
    }
    let sources = try Method.open(kinds, methods)
    self.kinds = sources.reduce(into: []) { $0.formUnion($1.kinds) }
    if let loop, sources.allSatisfy(\.describesProcesses) {
      (self.loop, ownsLoop) = (loop, false)
    } else {
      do throws(NetError) {
        (self.loop, ownsLoop) = (try EventLoop(name: "kernel-events"), true)
      } catch {
        throw SystemError("start event loop", error.description, errno: EAGAIN)
      }
    }
    listeners = Listeners { groups in for source in sources { source.watch(groups) } }
    pump = EventPump(loop: self.loop, sources: sources, listeners: listeners)
    self.loop.execute { [pump] in pump.start() }
  }

  deinit {
    listeners.finish()
    if ownsLoop { loop.shutdown() } else { loop.execute { [pump] in pump.stop() } }
  }

  /// The events from now on. One task can read a stream; one that does not keep up loses the oldest events and is told
  /// how many.
  ///
  /// - Parameter cgroups: ids of control groups (`Cgroup.id`). Events of the groups below them are included, up to seven
  ///   levels deep; also of groups that are created later. nil: all processes of the machine.
  public func stream(cgroups: Set<UInt64>? = nil) -> AsyncStream<Element> { listeners.stream(groups: cgroups) }

  /// Fills a queue whose control groups change, until the result is released.
  public func watch(_ queue: EventQueue) -> Watch { Watch(events: self, subscription: listeners.subscribe(queue)) }

  public struct Watch: Sendable {
    let events: KernelEvents
    let subscription: Listeners.Subscription

    public var kinds: KernelEvent.Kinds { events.kinds }

    /// The kernel reports the new groups when this returns.
    public func change(_ body: (inout Set<UInt64>) -> Void) {
      subscription.queue.groups.withLock { groups in
        var changed = groups.take() ?? []
        body(&changed)
        groups = changed
      }
      events.listeners.groupsChanged()
    }
  }
}

extension KernelEvents {
  /// Ways to get events, best first.
  enum Method {
    /// Programs that read the structures of the kernel.
    ///
    /// - Parameter reportsLastThread: as for `AttachedProgram.all`.
    case structures(reportsLastThread: Bool? = nil)
    /// Programs that read the records of tracepoints.
    case records
    case connector

    static let all: [Method] = [.structures(), .records, .connector]

    var kinds: KernelEvent.Kinds {
      switch self {
      case .structures: .all
      case .records: [.signals, .outOfMemory]
      case .connector: ConnectorSource.kinds
      }
    }

    func open(_ kinds: KernelEvent.Kinds) throws(SystemError) -> any KernelSource {
      switch self {
      case .structures(let reportsLastThread):
        let types = try BTF.load()
        return try ProgramSource(kinds, describesProcesses: true) { (maps) throws(SystemError) in
          try AttachedProgram.all(kinds, types, maps, reportsLastThread: reportsLastThread)
        }
      case .records:
        return try ProgramSource(kinds, describesProcesses: false) { (maps) throws(SystemError) in
          try AttachedProgram.plain(kinds, maps)
        }
      case .connector: return try ConnectorSource(kinds)
      }
    }

    /// Sources for as many of the kinds as possible. Throws the first error if there are none.
    static func open(_ kinds: KernelEvent.Kinds, _ methods: [Method]) throws(SystemError) -> [any KernelSource] {
      var sources: [any KernelSource] = []
      var missing = kinds
      var failure = SystemError("watch processes", "no kinds of events", errno: EINVAL)
      for method in methods where !method.kinds.isDisjoint(with: missing) {
        do throws(SystemError) {
          sources.append(try method.open(method.kinds.intersection(missing)))
          missing.subtract(method.kinds)
        } catch {
          if missing == kinds, failure.errno == EINVAL { failure = error }
        }
      }
      if sources.isEmpty { throw failure }
      return sources
    }
  }
}
