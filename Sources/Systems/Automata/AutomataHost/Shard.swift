import Automata
import Net

/// The clock of a host: monotonic time since 1970, even if the wall clock is set back.
struct HostClock: Sendable {
  private let wall: Int64
  private let start: MonotonicInstant

  /// - Parameter wall: current wall-clock time in milliseconds since 1970.
  init(wall: Int64) {
    self.wall = wall
    start = .now
  }

  var now: Int64 { wall + Int64((MonotonicInstant.now.nanoseconds - start.nanoseconds) / 1_000_000) }

  func instant(_ time: Int64) -> MonotonicInstant { start + .milliseconds(max(0, time - wall)) }
}

/// Runs a `HostCore` on its own thread and wakes up when something is due.
actor Shard {
  nonisolated let loop: EventLoop
  nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

  private let core: HostCore
  private let clock: HostClock
  private var timer: TimerToken?
  private var timerAt: Int64 = .max
  private var isStopped = false
  /// Delivers values to automata of other shards.
  private var forward: (@Sendable ([Delivery]) -> Void)?

  private var chores: (ages: HostCore.Ages, wake: @Sendable () -> Void)?
  /// The time of the next chore as the host knows it.
  private var announcedChore: Int64 = .max

  private let traces: TraceFiles?

  /// Time slices in nanoseconds: between other work on this thread, and before a call is served.
  private static let slice: Int64 = 10_000_000
  private static let sliceBeforeCall: Int64 = 2_000_000

  /// Steps of the wall clock up to this size are ignored, in milliseconds.
  private static let wallTolerance: Int64 = 2000

  init(_ name: String, clock: HostClock, traces: TraceFiles?, edits: EditSignals) throws(NetError) {
    loop = try EventLoop(name: name)
    core = HostCore(keepsFiles: traces != nil, edits: edits) { Int64(MonotonicInstant.now.nanoseconds) }
    self.traces = traces
    self.clock = clock
  }

  func setForward(_ forward: @escaping @Sendable ([Delivery]) -> Void) { self.forward = forward }

  // MARK: Waking

  /// - Parameter wake: called when something is due earlier than ``nextChore()`` has said.
  func announceChores(after ages: HostCore.Ages, to wake: @escaping @Sendable () -> Void) { chores = (ages, wake) }

  func nextChore() -> Int64? {
    let due = chores.flatMap { core.nextChore(after: $0.ages) }
    announcedChore = due ?? .max
    return due
  }

  /// Runs after every call: sends values to other shards and sets the timer.
  private func finishTurn() {
    let sent = core.takeOutbox()
    if !sent.isEmpty { forward?(sent) }
    traces?.write(core.takeTraceWrites())
    if let chores, let due = core.nextChore(after: chores.ages), due < announcedChore {
      announcedChore = due
      chores.wake()
    }
    let next = core.nextDeadline ?? .max
    guard !isStopped, next != timerAt else { return }
    if let timer { loop.cancel(timer) }
    timer = nil
    timerAt = next
    guard next < .max else { return }
    // Work that exceeds the slice continues in the next iteration of the loop.
    timer = loop.schedule(at: max(clock.instant(next), .now)) { [weak self] in
      self?.assumeIsolated { $0.fire() }
    }
  }

  private func fire() {
    timer = nil
    timerAt = .max
    core.advance(to: clock.now, for: Shard.slice)
    finishTurn()
  }

  /// Executes a call at the current time, after the ticks that are due, as far as these fit into a slice.
  private func turn<Result, Failure: Error>(
    _ body: (HostCore, Int64) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    defer { finishTurn() }
    let now = clock.now
    // After `stop`, ticks would only create changes that need another snapshot.
    if !isStopped { core.advance(to: now, for: Shard.sliceBeforeCall) }
    return try body(core, now)
  }

  // MARK: Calls

  func apply(
    _ spec: HostedSpec, record: SnapshotRecord?, lastRun: UInt32
  ) throws(HostError) -> (status: AutomatonStatus, spec: SharedSpec) {
    guard !isStopped else { throw .refused("the node is stopping") }
    return try turn { core, now throws(HostError) in
      try core.apply(spec, record: record, lastRun: lastRun, at: now)
      guard let automaton = core[spec.id] else { throw .noSuchAutomaton(spec.id) }
      return (automaton.status, automaton.shared)
    }
  }

  func remove(_ id: String) {
    turn { core, now in
      core.secure(id, at: now)
      core.remove(id)
    }
  }

  /// Removes those of the automata that it has.
  ///
  /// - Returns: their last records; `nil` for a state that cannot be saved.
  func suspend(_ ids: [String]) -> [(id: String, bytes: [UInt8]?)] {
    turn { core, now in
      // Records come first, so that the automata continue as if the safe values had never been sent.
      let records = ids.compactMap { id in
        core[id].map { automaton in
          automaton.endSteps()
          return (id: id, bytes: try? automaton.record().bytes)
        }
      }
      for (id, _) in records {
        core.secure(id, at: now)
        core.writeTrace(of: id)
        core.remove(id)
      }
      return records
    }
  }

  /// `nil` if it is not here, or its state cannot be saved.
  func record(of id: String) -> [UInt8]? { turn { core, _ in try? core[id]?.record().bytes } }

  /// - Parameter offset: how far the wall clock is ahead of the host's clock.
  func followWallClock(_ offset: Int64) {
    guard !isStopped, abs(offset - core.wallOffset) > Shard.wallTolerance else { return }
    turn { core, now in core.setWallOffset(offset, at: now) }
  }

  /// - Parameter command: `nil` to continue the ticks of a `step`.
  /// - Returns: `nil` if ticks remain.
  func perform(_ command: LiveCommand?, on id: String) throws(HostError) -> AutomatonStatus? {
    guard !isStopped else { throw .refused("the node is stopping") }
    return try turn { core, now throws(HostError) in
      if try core.perform(command, on: id, at: now, for: Shard.slice) { return nil }
      guard let automaton = core[id] else { throw .noSuchAutomaton(id) }
      return automaton.status
    }
  }

  func connect(_ id: String, _ outgoing: [ResolvedLink], fresh: String?) {
    turn { core, now in core.connect(id, outgoing, fresh: fresh, at: now) }
  }

  func setLinkProblems(_ id: String, _ problems: [String]) {
    turn { core, now in core.setLinkProblems(id, problems, at: now) }
  }

  func deliver(_ deliveries: [Delivery]) {
    turn { core, now in core.deliver(deliveries, at: now) }
  }

  func status(_ id: String) -> AutomatonStatus? { turn { core, _ in core[id]?.status } }

  func status(ofVariable name: Name, on id: String) -> VariableStatus? {
    turn { core, _ in core[id]?.status(ofVariable: name) }
  }

  func statuses(of ids: [String]) -> [AutomatonStatus] { turn { core, _ in ids.compactMap { core[$0]?.status } } }

  func statuses(owner: String? = nil) -> [AutomatonStatus] { turn { core, _ in core.statuses(owner: owner) } }

  /// Adds a reader. Earlier lines are either in memory, and then in the feed, or in the files of a run.
  func feed(_ id: String, _ filter: TraceFilter, tail: Int?, follows: Bool) -> (feed: TraceFeed, run: UInt32?)? {
    turn { core, _ in
      core.writeTrace(of: id)
      guard let automaton = core[id] else { return nil }
      return (automaton.feed(filter, tail: tail, follows: follows), automaton.trace.place?.run)
    }
  }

  /// Adds a reader of a port.
  func subscribe(_ feed: PortFeed, to id: String) throws(HostError) {
    try turn { core, _ throws(HostError) in
      guard let automaton = core[id] else { throw .noSuchAutomaton(id) }
      automaton.subscribe(feed)
    }
  }

  /// Flushes unwritten lines and returns the current run; `nil` if the trace is not kept on disk.
  func presentRun(_ id: String) -> UInt32? {
    turn { core, _ in
      core.writeTrace(of: id)
      return core[id]?.trace.place?.run
    }
  }

  /// Passes on trace lines that are at least `age` milliseconds old.
  func writeTraces(age: Int64) {
    guard let traces else { return }
    core.isTraceBlocked = traces.isBehind
    turn { core, now in
      for id in traces.takeFailed(of: { core[$0] != nil }) { core.loseTrace(of: id, at: now) }
      core.writeTraces(age: age, at: now)
    }
  }

  func figures() -> HostFigures {
    HostFigures(count: core.count, counters: core.counters, refusedValues: core.refusedValues)
  }

  func takeRecords(max count: Int, age: Int64) -> [(id: String, bytes: [UInt8])] {
    core.takeRecords(max: count, age: age, at: clock.now)
  }

  func markUnsaved(_ ids: [String]) { core.markUnsaved(ids, at: clock.now) }

  func takeChanged(max count: Int) -> [AutomatonStatus] { core.takeChanged(max: count) }

  /// Stops all ticks, so that the following snapshots are final.
  func stop() {
    if let timer { loop.cancel(timer) }
    timer = nil
    isStopped = true
    core.endSteps()
    for id in core.ids { core[id]?.halt() }
  }

  /// After `stop`: puts all outputs to their safe values.
  ///
  /// - Returns: the values for automata of other shards.
  func secure() -> [Delivery] {
    for id in core.ids { core.secure(id, at: clock.now) }
    return core.takeOutbox()
  }

  /// Passes on the last lines of all traces, and ends all subscriptions.
  ///
  /// - Returns: the feeds, which end after these lines.
  func finishTraces() -> [TraceFeed] {
    core.isTraceBlocked = false
    core.writeTraces(age: 0, at: clock.now + 1)
    traces?.write(core.takeTraceWrites())
    return core.ids.flatMap { core[$0]?.finishSubscriptions() ?? [] }
  }
}
