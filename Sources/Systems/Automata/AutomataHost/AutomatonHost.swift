import Async
import Automata
import System
@preconcurrency import Dispatch
import Glibc
import Net
import Synchronization

/// A change that the host reports to the control loop.
public enum HostReport: Sendable {
  case changed(AutomatonStatus)
  case removed(String)
}

/// Metrics of all automata of a node, at most 5 seconds old.
public struct HostFigures: Sendable, Equatable {
  public var count = 0
  public var counters = Counters()
  /// Values from connections that did not match the type of the input.
  public var refusedValues: UInt64 = 0
}

/// Runs many automata on a few threads and keeps snapshots on disk, from which they continue after a restart.
public actor AutomatonHost {
  public struct Options: Sendable {
    /// Folder of snapshots and traces; `nil` to keep no snapshots, and only the latest lines of traces in memory.
    public var directory: String?
    /// Number of threads that run automata.
    public var threads = 2
    public var automataMax = 100_000
    /// Maximum delay before a change is written to a snapshot, in milliseconds.
    public var snapshotAge: Int64 = 1000
    /// Instruction limit for all scripts of an automaton in one tick, in addition to the limit per script. Ticks are
    /// not preemptible, so a long one delays all other automata on the thread.
    public var tickInstructions: Int64 = 2_000_000
    /// Maximum delay before lines of a trace are written, in milliseconds.
    public var traceAge: Int64 = 1000

    public init(directory: String?) { self.directory = directory }
  }

  /// Shortest time between rounds of snapshots and reports.
  static let roundInterval = Duration.milliseconds(250)
  /// Longest time between them, after which metrics and the wall clock are read again.
  static let restingInterval = Duration.seconds(5)
  /// Maximum number of snapshots per thread and round, which bounds the disk load of a busy node.
  static let recordsPerRound = 64
  static let reportsPerRound = 64

  public nonisolated let edits = EditSignals()
  private let options: Options
  private let clock: HostClock
  private let shards: [Shard]
  private let files: SnapshotFiles?
  private let traces: TraceFiles?
  private var specs: [String: SharedSpec] = [:]
  /// Ids by owner and name.
  private var names: [Qualified: String] = [:]
  /// Ids of automata with connections from an automaton, by the name of that automaton.
  private var readers: [Qualified: Set<String>] = [:]
  /// Automata that run on devices.
  private var elsewhere: Set<Qualified> = []
  /// The last states of suspended automata whose snapshots could not be written.
  private var unsaved: [String: [UInt8]] = [:]
  private let isInRound = Monitor(false)
  private var rounds: Task<Void, Never>?
  private let chores = WorkQueue<Never>()
  private var measuredAt: Int64 = 0
  private static let snapshotRetryMilliseconds: Int64 = 5000
  private var snapshotsRetriedAt: Int64 = 0
  private var halting: Task<Void, Never>?
  private var forwarding: (queue: AsyncStream<[Delivery]>.Continuation, task: Task<Void, Never>)?
  private var listeners: [Int: AsyncStream<HostReport>.Continuation] = [:]
  private var nextListener = 0
  private let cache = CompiledCache()
  private let latest = Mutex(HostFigures())

  private struct Qualified: Hashable {
    var owner: String
    var name: String

    /// Owners are different if their bytes are, even where Unicode calls the names equivalent.
    static func == (left: Self, right: Self) -> Bool {
      left.owner.utf8.elementsEqual(right.owner.utf8) && left.name == right.name
    }
  }

  public init(_ options: Options) throws {
    self.options = options
    let clock = HostClock(wall: SystemClock.wall / 1_000_000)
    self.clock = clock
    files = try options.directory.map { try SnapshotFiles("\($0)/snapshots") }
    let traces = try options.directory.map { try TraceFiles("\($0)/traces") }
    self.traces = traces
    var shards: [Shard] = []
    for index in 0..<max(1, options.threads) {
      shards.append(try Shard("automata-\(index)", clock: clock, traces: traces, edits: edits))
    }
    self.shards = shards
  }

  /// Starts writing snapshots and sending reports.
  public func start() async {
    // One queue, so that values arrive in the order in which they were sent.
    let (sent, queue) = AsyncStream.makeStream(of: [Delivery].self)
    for shard in shards { await shard.setForward { queue.yield($0) } }
    forwarding = (queue, Task { [weak self] in for await deliveries in sent { await self?.forward(deliveries) } })
    let ages = HostCore.Ages(record: options.snapshotAge, trace: min(options.snapshotAge, options.traceAge))
    for shard in shards { await shard.announceChores(after: ages, to: chores.wake) }
    chores.wake()
    rounds = Task { [weak self, chores] in
      await chores.run(pause: AutomatonHost.roundInterval) { _ in await self?.doChores() }
    }
  }

  /// - Returns: when the next are due.
  private func doChores() async -> Duration {
    if clock.now - snapshotsRetriedAt >= AutomatonHost.snapshotRetryMilliseconds { await retryFailedSnapshots() }
    await round(age: options.snapshotAge)
    var pause = AutomatonHost.restingInterval
    if clock.now - measuredAt >= 1000 {
      measuredAt = clock.now
      await updateFigures()
      await followWallClock()
    } else {
      pause = .seconds(1)
    }
    for shard in shards {
      if let due = await shard.nextChore() { pause = min(pause, .milliseconds(max(0, due - clock.now))) }
    }
    return pause
  }

  /// Makes the snapshots that could not be written due again. An idle automaton would otherwise never be saved.
  private func retryFailedSnapshots() async {
    snapshotsRetriedAt = clock.now
    guard let ids = files?.failedIDs, !ids.isEmpty else { return }
    for shard in shards { await shard.markUnsaved(ids) }
  }

  /// Stops all ticks, writes the last snapshots, and puts outputs to their safe values, of which connections and readers
  /// of traces are told. Afterwards commands are refused, but statuses can still be read. May be called repeatedly.
  public func halt() async {
    let task = halting ?? Task { await haltOnce() }
    halting = task
    await task.value
  }

  private func haltOnce() async {
    rounds?.cancel()
    await rounds?.value
    rounds = nil
    for shard in shards { await shard.stop() }
    forwarding?.queue.finish()
    await forwarding?.task.value
    // Snapshots come first, so that the next daemon continues as if the safe values had never been sent.
    await retryFailedSnapshots()
    while await round(age: 0) > 0 {}
    for shard in shards { await forward(await shard.secure()) }
    var feeds: [TraceFeed] = []
    for shard in shards { feeds += await shard.finishTraces() }
    await traces?.flush()
    // Readers have a second to take the last lines.
    _ = try? await withTimeout(.seconds(1)) { [feeds] in for feed in feeds { try await feed.drained.wait() } }
  }

  /// Halts, and stops the threads.
  public func shutdown() async {
    await halt()
    for listener in listeners.values { listener.finish() }
    listeners = [:]
    for shard in shards { shard.loop.shutdown() }
  }

  /// The compiled form of a model, shared by all automata that run it with the same semantics.
  public nonisolated func compiled(
    _ automaton: Automaton, semantics: Semantics?
  ) throws(CompiledAutomaton.Failure) -> CompiledAutomaton {
    try cache.compiled(automaton, semantics: semantics)
  }

  // MARK: Lifecycle

  /// Makes an automaton run as specified. Does not disturb one that already does.
  @discardableResult
  public func apply(_ spec: HostedSpec) async throws(HostError) -> AutomatonStatus {
    var spec = spec
    spec.options.tickInstructions = options.tickInstructions
    let isNew = specs[spec.id] == nil
    guard !isNew || specs.count < options.automataMax else { throw .tooMany(options.automataMax) }
    let own = Qualified(owner: spec.owner, name: spec.name)
    if let cycle = LinkGraph.cycle(links(leadingTo: spec)) { throw .cycle(cycle) }
    let previous = specs[spec.id]
    let before = previous?.spec
    specs[spec.id] = SharedSpec(spec)
    names[own] = spec.id
    defer { edits.signal(spec) }
    var record = unsaved.removeValue(forKey: spec.id).flatMap(SnapshotRecord.init)
    if isNew, record == nil { record = await files?.read(spec.id) }
    let lastRun = isNew ? await traces?.lastRun(spec.id) ?? 0 : 0
    let status: AutomatonStatus
    do throws(HostError) {
      let applied = try await shard(of: spec.id).apply(spec, record: record, lastRun: lastRun)
      status = applied.status
      if specs[spec.id] != nil { specs[spec.id] = applied.spec }
    } catch {
      if isNew {
        specs[spec.id] = nil
        names[own] = nil
      } else {
        specs[spec.id] = previous
      }
      throw error
    }
    for link in before?.links ?? [] { readers[Qualified(owner: spec.owner, name: link.source)]?.remove(spec.id) }
    for link in spec.links { readers[Qualified(owner: spec.owner, name: link.source), default: []].insert(spec.id) }
    await connect(own)
    for source in Set((before?.links ?? []).map(\.source) + spec.links.map(\.source)) {
      await connect(Qualified(owner: spec.owner, name: source), fresh: isNew ? spec.id : nil)
    }
    await noteLinkProblems(around: spec, before?.links ?? [])
    return spec.links.isEmpty && readers[own]?.isEmpty ?? true ? status : try await self.status(spec.id)
  }

  /// Stops an automaton and deletes its snapshot and traces.
  public func remove(_ id: String) async throws(HostError) {
    guard let spec = specs.removeValue(forKey: id)?.spec else {
      await forgetFiles(of: id)
      return
    }
    forgetName(of: spec)
    for link in spec.links { readers[Qualified(owner: spec.owner, name: link.source)]?.remove(id) }
    await shard(of: id).remove(id)
    edits.signal(spec)
    await forgetFiles(of: id)
    for link in spec.links { await connect(Qualified(owner: spec.owner, name: link.source)) }
    await noteLinkProblems(around: spec, spec.links)
    for listener in listeners.values { listener.yield(.removed(id)) }
  }

  /// Takes automata off the host, all at the same moment, and keeps their files, from which ``apply(_:)`` continues.
  public func suspend(_ ids: [String]) async throws {
    // From here on nothing is delivered to them, not the safe values of each other either.
    let leaving = ids.compactMap { specs.removeValue(forKey: $0)?.spec }
    for spec in leaving {
      forgetName(of: spec)
      for link in spec.links { readers[Qualified(owner: spec.owner, name: link.source)]?.remove(spec.id) }
    }
    var lost: [String] = []
    for shard in shards {
      for (id, bytes) in await shard.suspend(leaving.map(\.id)) {
        if let bytes { unsaved[id] = bytes } else { lost.append(id) }
      }
    }
    for spec in leaving { edits.signal(spec) }
    // It may be about to write earlier snapshots.
    while isInRound.value { try await isInRound.wait { !$0 } }
    let records = ids.compactMap { id in unsaved[id].map { (id: id, bytes: $0) } }
    guard await files?.write(records) ?? true else { throw HostError.refused("a snapshot cannot be written") }
    for id in ids { unsaved[id] = nil }
    await traces?.close(ids)
    if let spec = leaving.first(where: { lost.contains($0.id) }) {
      throw HostError.refused("the state of automaton \(spec.name) cannot be saved")
    }
  }

  /// Writes the snapshot of an automaton that is about to be removed.
  public func save(_ id: String) async throws {
    guard let files, let bytes = await shard(of: id).record(of: id) else { return }
    guard await files.write([(id, bytes)]) else { throw HostError.refused("its snapshot cannot be written") }
  }

  /// Whether ``apply(_:)`` would keep the state of an automaton.
  public func hasState(of id: String) async -> Bool {
    if specs[id] != nil || unsaved[id] != nil { return true }
    return await files?.read(id) != nil
  }

  public nonisolated func hasSnapshot(of id: String) -> Bool { files.map { Files.exists($0.path(id)) } ?? false }

  /// Returns why the latest snapshot of an automaton could not be written, or `nil` if it was.
  public nonisolated func snapshotFailure(of id: String) -> String? { files?.failure(of: id) }

  /// Where an automaton has its snapshot, and the folder of its traces.
  public nonisolated func paths(of id: String) -> (snapshot: String, traces: String)? {
    guard let files, let traces else { return nil }
    return (files.path(id), traces.folder(id))
  }

  /// Does nothing if a newer automaton has taken the name.
  private func forgetName(of spec: HostedSpec) {
    let name = Qualified(owner: spec.owner, name: spec.name)
    if names[name] == spec.id { names[name] = nil }
  }

  private func forgetFiles(of id: String) async {
    unsaved[id] = nil
    await files?.remove(id)
    await traces?.remove(id)
  }

  // MARK: Live control

  public func status(_ id: String) async throws(HostError) -> AutomatonStatus {
    guard let status = await shard(of: id).status(id) else { throw .noSuchAutomaton(id) }
    return status
  }

  /// Returns `nil` if there is no such automaton or variable.
  public func status(ofVariable name: Name, on id: String) async -> VariableStatus? {
    await shard(of: id).status(ofVariable: name, on: id)
  }

  /// - Parameter owner: only automata of this owner; `nil` for all.
  public func statuses(owner: String? = nil) async -> [AutomatonStatus] {
    var all: [AutomatonStatus] = []
    for shard in shards { all += await shard.statuses(owner: owner) }
    return all
  }

  /// Statuses of those automata that exist, in no particular order.
  public func statuses(of ids: [String]) async -> [AutomatonStatus] {
    var all: [AutomatonStatus] = []
    for shard in shards { all += await shard.statuses(of: ids) }
    return all
  }

  public func perform(_ command: LiveCommand, on id: String) async throws(HostError) -> AutomatonStatus {
    let shard = shard(of: id)
    defer {
      switch command {
      case .set, .receive, .raise: break
      // A reset, for example, changes outputs without a line in the trace.
      default: if let spec = spec(of: id) { edits.signal(spec) }
      }
    }
    if let status = try await shard.perform(command, on: id) { return status }
    // Between slices, the thread serves other callers.
    while true { if let status = try await shard.perform(nil, on: id) { return status } }
  }

  /// Returns the values that a port takes from now on: each write of an input, or each change of an output. The stream
  /// ends when the automaton is removed or the host is halted.
  ///
  /// - Parameter buffered: the number of unread values beyond which the oldest are dropped.
  /// - Parameter convert: turns a value into the reader's type. It runs on the automaton's thread, and must not block.
  public func values<Element: Sendable>(
    ofPort name: Name, isInput: Bool, on id: String, buffered: Int,
    convert: @escaping @Sendable (AutomatonValue) -> Element
  ) async throws(HostError) -> AsyncStream<Element> {
    let (values, stream) = AsyncStream.makeStream(of: Element.self, bufferingPolicy: .bufferingNewest(buffered))
    try await shard(of: id).subscribe(PortFeed(name: name, isInput: isInput, into: stream, convert: convert), to: id)
    return values
  }

  /// The trace of an automaton: its header, the retained lines, and with `follows` all new lines.
  ///
  /// - Parameter run: number of an earlier run; `nil` for the current one.
  /// - Parameter tail: only this many of the last retained lines, without the header.
  public func trace(
    of id: String, _ filter: TraceFilter = TraceFilter(), run: UInt32? = nil, tail: Int? = nil, follows: Bool
  ) async throws(HostError) -> TraceStream {
    guard let (feed, present) = await shard(of: id).feed(id, filter, tail: tail, follows: follows) else {
      throw .noSuchAutomaton(id)
    }
    guard let wanted = run ?? present else { return TraceStream(past: nil, feed: feed) }
    let past = await traces?.past(id, run: wanted, filter, tail: tail)
    guard run == nil || past != nil else {
      feed.finish()
      let known = await traceRuns(of: id).map { "\($0.number)" }
      throw .unknown(what: "run", name: "\(wanted)", accepted: known)
    }
    guard wanted == present else {
      // A finished run has no new lines.
      feed.finish()
      return TraceStream(past: past, feed: nil)
    }
    return TraceStream(past: past, feed: feed)
  }

  /// Runs whose traces are retained, oldest first.
  public func traceRuns(of id: String) async -> [TraceRun] {
    let present = await shard(of: id).presentRun(id)
    var runs = await traces?.runs(id) ?? []
    for index in runs.indices { runs[index].isCurrent = runs[index].number == present }
    return runs
  }

  public func spec(of id: String) -> HostedSpec? { specs[id]?.spec }

  public func spec(named name: String, of owner: String) -> HostedSpec? {
    names[Qualified(owner: owner, name: name)].flatMap { specs[$0]?.spec }
  }

  /// Returns whether an automaton was noted as running elsewhere.
  public func runsElsewhere(_ name: String, of owner: String) -> Bool {
    elsewhere.contains(Qualified(owner: owner, name: name))
  }

  /// Metrics of all automata.
  public nonisolated var figures: HostFigures { latest.withLock { $0 } }

  private func followWallClock() async {
    let before = clock.now
    let offset = SystemClock.wall / 1_000_000 - before
    // A thread that was suspended between the readings has not measured the offset.
    guard clock.now - before < 100 else { return }
    for shard in shards { await shard.followWallClock(offset) }
  }

  private func updateFigures() async {
    var figures = HostFigures()
    for shard in shards {
      let part = await shard.figures()
      figures.count += part.count
      figures.counters.add(part.counters)
      figures.refusedValues += part.refusedValues
    }
    latest.withLock { $0 = figures }
  }

  /// Changes from now on; several changes of one automaton may be merged.
  public func reports() -> AsyncStream<HostReport> {
    let number = nextListener
    nextListener += 1
    let (stream, continuation) = AsyncStream.makeStream(of: HostReport.self, bufferingPolicy: .bufferingNewest(100_000))
    listeners[number] = continuation
    continuation.onTermination = { [weak self] _ in Task { [weak self] in await self?.forget(listener: number) } }
    return stream
  }

  private func forget(listener number: Int) { listeners[number] = nil }

  // MARK: Shards and connections

  private func shard(of id: String) -> Shard {
    // FNV-1a, so that an id maps to the same shard in every run.
    var hash: UInt64 = 0xcbf2_9ce4_8422_2325
    for byte in id.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
    return shards[Int(hash % UInt64(shards.count))]
  }

  private func forward(_ deliveries: [Delivery]) async {
    var byShard: [ObjectIdentifier: (Shard, [Delivery])] = [:]
    for delivery in deliveries where specs[delivery.target] != nil {
      let shard = shard(of: delivery.target)
      byShard[ObjectIdentifier(shard), default: (shard, [])].1.append(delivery)
    }
    for (shard, part) in byShard.values { await shard.deliver(part) }
  }

  /// The connections of an automaton and, transitively, of its sources. A new cycle lies among them.
  private func links(leadingTo spec: HostedSpec) -> [String: [Link]] {
    var links = [spec.name: spec.links]
    var pending = spec.links
    while let source = pending.popLast()?.source {
      guard links[source] == nil, let id = names[Qualified(owner: spec.owner, name: source)] else { continue }
      let found = specs[id]?.spec.links ?? []
      links[source] = found
      pending += found
    }
    return links
  }

  /// Updates the outgoing connections of a source. Invalid connections stay inactive until one end changes.
  private func connect(_ source: Qualified, fresh: String? = nil) async {
    guard let id = names[source], let spec = specs[id]?.spec else { return }
    let model = spec.automaton.model
    var outgoing: [ResolvedLink] = []
    for target in (readers[source] ?? []).sorted() {
      guard let reader = specs[target]?.spec else { continue }
      for link in reader.links where link.source == source.name {
        guard link.problem(from: model, to: reader.automaton.model) == nil,
          let output = model.variable(named: link.output),
          let input = reader.automaton.model.variable(named: link.input)
        else { continue }
        outgoing.append(
          ResolvedLink(
            output: output, target: target, input: input, transform: link.transform, isDelayed: link.isDelayed,
            hearsRewrites: reader.automaton.hearsWrites(to: input), inputName: link.input,
            inputType: reader.automaton.variables[input].type))
      }
    }
    await shard(of: id).connect(id, outgoing, fresh: fresh)
  }

  /// Connections from an automaton that runs elsewhere are carried by others, and so are not broken.
  public func note(_ name: String, of owner: String, runsElsewhere: Bool) async {
    let source = Qualified(owner: owner, name: name)
    if runsElsewhere { elsewhere.insert(source) } else { elsewhere.remove(source) }
    for id in (readers[source] ?? []).sorted() { await shard(of: id).setLinkProblems(id, linkProblems(of: id)) }
  }

  /// Updates the list of inactive connections of an automaton and of the automata that it is connected to.
  private func noteLinkProblems(around spec: HostedSpec, _ before: [Link]) async {
    let own = Qualified(owner: spec.owner, name: spec.name)
    var concerned = readers[own] ?? []
    for link in before + spec.links {
      if let id = names[Qualified(owner: spec.owner, name: link.source)] { concerned.insert(id) }
    }
    if specs[spec.id] != nil, !concerned.isEmpty || !(before + spec.links).isEmpty { concerned.insert(spec.id) }
    for id in concerned.sorted() { await shard(of: id).setLinkProblems(id, linkProblems(of: id)) }
  }

  private func linkProblems(of id: String) -> [String] {
    guard let spec = specs[id]?.spec else { return [] }
    var problems: [String] = []
    for link in spec.links {
      if let source = specs[names[Qualified(owner: spec.owner, name: link.source)] ?? ""]?.spec {
        guard let problem = link.problem(from: source.automaton.model, to: spec.automaton.model) else { continue }
        problems.append("\(link): \(problem)")
      } else if !elsewhere.contains(Qualified(owner: spec.owner, name: link.source)) {
        problems.append("\(link): there is no automaton \(link.source)")
      }
    }
    for reader in (readers[Qualified(owner: spec.owner, name: spec.name)] ?? []).sorted() {
      guard let reader = specs[reader]?.spec, reader.id != id else { continue }
      for link in reader.links where link.source == spec.name {
        guard let problem = link.problem(from: spec.automaton.model, to: reader.automaton.model) else { continue }
        problems.append("\(link) of \(reader.name): \(problem)")
      }
    }
    return problems
  }

  /// - Returns: how many snapshots were written.
  @discardableResult
  private func round(age: Int64) async -> Int {
    var written = 0
    for shard in shards {
      await shard.writeTraces(age: min(age, options.traceAge))
      if let files {
        isInRound.update { $0 = true }
        defer { isInRound.update { $0 = false } }
        let records = await shard.takeRecords(max: AutomatonHost.recordsPerRound, age: age)
        // Automata removed in the meantime must not reappear.
        let present = records.filter { specs[$0.id] != nil }
        written += records.count
        let ids = present.map(\.id)
        let withoutCurrentFile = Set(ids.filter { !hasSnapshot(of: $0) || files.failure(of: $0) != nil })
        await files.write(present)
        // The control loop records that they have data, and whether it is up to date.
        let reported = ids.filter { withoutCurrentFile.contains($0) || files.failure(of: $0) != nil }
        for status in reported.isEmpty ? [] : await statuses(of: reported) {
          for listener in listeners.values { listener.yield(.changed(status)) }
        }
      }
      for status in await shard.takeChanged(max: AutomatonHost.reportsPerRound) {
        for listener in listeners.values { listener.yield(.changed(status)) }
      }
    }
    return written
  }
}
