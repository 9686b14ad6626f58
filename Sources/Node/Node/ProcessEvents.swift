import Glibc
import KernelEvents
import Linux
import Synchronization
import System

/// Tells whose processes the events of the kernel are about, by the id of their control group.
///
/// The kernel is asked only while somebody listens, and only for the groups that listeners want. What it cannot report
/// on this machine comes from the supervisors, which know the processes that they started but not their descendants.
public final class ProcessEvents: Sendable {
  /// A process that the daemon started, with all its descendants.
  public struct Origin: Sendable, Equatable {
    public var owner: String
    public var cell: String
    public var process: String
  }

  public enum Element: Sendable {
    case event(KernelEvent, Origin)
    /// So many events are missing here.
    case lost(UInt64)
  }

  /// Listens until it is released.
  public final class Subscription: Sendable {
    /// The kinds that the kernel reports.
    public let kinds: KernelEvent.Kinds
    private let events: ProcessEvents
    private let queue: EventQueue

    fileprivate init(_ events: ProcessEvents, _ queue: EventQueue, kinds: KernelEvent.Kinds) {
      self.events = events
      self.queue = queue
      self.kinds = kinds
    }

    deinit {
      // Released outside of the lock: removing programs from the kernel takes milliseconds.
      _ = events.state.withLock { $0.listeners.removeValue(forKey: ObjectIdentifier(queue)) }
    }

    /// The next event; nil when the task is cancelled.
    public func next() async -> Element? {
      while let element = await withTaskCancellationHandler(operation: queue.next, onCancel: queue.finish) {
        switch element {
        case .lost(let count): return .lost(count)
        case .event(let event):
          if let origin = events.state.withLock({ $0.groups[event.cgroup]?.origin }) { return .event(event, origin) }
        }
      }
      return nil
    }
  }

  private struct Group {
    var origin: Origin
    /// nil: it has been removed.
    var cgroup: Cgroup?
  }

  private struct Listener {
    var wants: @Sendable (Origin) -> Bool
    var queue: EventQueue
    var kernel: KernelEvents.Watch?
  }

  private struct State {
    var groups: [UInt64: Group] = [:]
    var sweepAt = ProcessEvents.sweepInterval
    /// Numbers events of supervisors, from the end that the kernel's ids do not reach.
    var nextReport = UInt64.max
    var listeners: [ObjectIdentifier: Listener] = [:]
  }

  private struct Shared { weak var kernel: KernelEvents? }

  /// A removed group is remembered until at least so many others were added, since its last events may be on their way.
  private static let sweepInterval = 1024

  private let state = Mutex(State())
  private let shared = Mutex(Shared())

  /// The events of the whole machine. The first caller loads the programs, on another thread.
  public func kernel() async throws(SystemError) -> KernelEvents {
    let result: Result<KernelEvents, SystemError> = await Thread.run(name: "load-ebpf") { [self] in
      shared.withLock { shared in
        Result { () throws(SystemError) in
          if let kernel = shared.kernel { return kernel }
          let kernel = try KernelEvents()
          shared.kernel = kernel
          return kernel
        }
      }
    }
    return try result.get()
  }

  /// Events from now on, also of cells and processes that are created later.
  public func subscribe(_ wants: @escaping @Sendable (Origin) -> Bool) async -> Subscription {
    let kernel = NodeFeatures.controlGroupsReason == nil ? try? await kernel() : nil
    let queue = EventQueue(groups: [])
    let listener = Listener(wants: wants, queue: queue, kernel: kernel?.watch(queue))
    state.withLock { state in
      state.listeners[ObjectIdentifier(queue)] = listener
      listener.kernel?.change { $0 = Set(state.groups.filter { $1.cgroup != nil && wants($1.origin) }.keys) }
    }
    return Subscription(self, queue, kinds: kernel?.kinds ?? [])
  }

  /// Must be called before the first process enters the group.
  func register(_ cgroup: Cgroup?, of process: ProcessConfiguration, in cell: CellConfiguration) {
    guard cell.role == .declared, let id = cgroup?.id else { return }
    let origin = Origin(owner: cell.owner, cell: cell.name, process: process.name)
    state.withLock { state in
      add(Group(origin: origin, cgroup: cgroup), id, &state)
      for listener in state.listeners.values where listener.wants(origin) { listener.kernel?.change { $0.insert(id) } }
    }
  }

  /// What a supervisor saw, for listeners to whom the kernel does not report it.
  func report(_ kind: KernelEvent.Kind, of process: Cell.Process, in cell: CellConfiguration) {
    guard cell.role == .declared else { return }
    let origin = Origin(owner: cell.owner, cell: cell.name, process: process.configuration.name)
    let (queues, id) = state.withLock { state in
      let listeners = state.listeners.values.filter {
        $0.kernel?.kinds.contains(kind.option) != true && $0.wants(origin)
      }
      if !listeners.isEmpty {
        state.nextReport -= 1
        add(Group(origin: origin), state.nextReport, &state)
      }
      return (listeners.map(\.queue), state.nextReport)
    }
    for queue in queues {
      let name = process.configuration.arguments.first?.split(separator: "/").last ?? ""
      queue.add(
        KernelEvent(
          kind, time: wallTime(), cgroup: id, process: process.pid, innerProcess: process.innerPid, name: String(name)))
    }
  }

  private func add(_ group: Group, _ id: UInt64, _ state: inout State) {
    state.groups[id] = group
    guard state.groups.count >= state.sweepAt else { return }
    let recent =
      state.nextReport...min(state.nextReport, .max - UInt64(Self.sweepInterval)) + UInt64(Self.sweepInterval)
    state.groups = state.groups.filter { $1.cgroup != nil || recent.contains($0) }
    for (id, group) in state.groups where group.cgroup?.id != id { state.groups[id]?.cgroup = nil }
    state.sweepAt = state.groups.count + max(Self.sweepInterval, state.groups.count { $1.cgroup != nil })
    for listener in state.listeners.values { listener.kernel?.change { $0.formIntersection(state.groups.keys) } }
  }
}

extension ExitReason {
  /// The same end as the kernel reports it.
  var events: [KernelEvent.Kind] {
    switch self {
    case .code(let code): [.exited(code: code, signal: 0)]
    case .signal(let signal): [.exited(code: 0, signal: signal)]
    case .outOfMemory: [.outOfMemory, .exited(code: 0, signal: SIGKILL)]
    case .cellLost: [.exited(code: 0, signal: SIGKILL)]
    case .startFailed: []
    }
  }
}
