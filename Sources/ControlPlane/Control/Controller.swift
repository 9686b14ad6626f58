import Async
import CommonSchema
import JSON
import Logging
import Model
import Store
import Synchronization

/// The shell around ``ControlCore``: feeds it events from the store and the node, and carries out its effects.
public actor Controller {
  /// Resources that are taken in one go at the start, before others get their turn.
  private static let intakeMax = 500

  private let store: ResourceStore
  let membership: Membership
  private let trash: (any DataTrash)?
  /// Those that take part: drivers of the control plane only once this daemon leads.
  private var drivers: [any Driver]
  private var waitingDrivers: [any Driver]
  /// Follows ``Membership/isLeader`` in the step in which the leader's resources are listed.
  private let isLeading: Atomic<Bool>
  private let sites: [String: Site]
  private var following: Task<Void, Never>?
  /// The revision of the store up to which the loop has taken the changes.
  private let followedRevision = Monitor<Int64>(0)
  /// The driver of each kind.
  let byKind: [String: any Driver]
  private let logger = Logger("control")

  private(set) var core: ControlCore
  private let firstListing = Monitor(FirstListing.pending)
  private var starts = StartQueue()
  private var timers: [ControlCore.TimerKey: Task<Void, Never>] = [:]
  private var work: [Task<Void, Never>] = []
  private var isStopping = false
  /// Commands in progress.
  private let commandCount = Monitor(0)
  private let stepCount = Monitor(0)
  private var records = EventLog()
  let usage = UsageSamples()

  private enum FirstListing: Equatable {
    case pending, taken
    case failed(StoreError)
  }

  public init(
    store: ResourceStore, drivers: [any Driver], membership: Membership = Membership(), trash: (any DataTrash)? = nil
  ) {
    self.trash = trash
    self.store = store
    self.membership = membership
    let isLeader = membership.isLeader
    func waits(_ driver: any Driver) -> Bool {
      let kinds = type(of: driver).kinds
      return !isLeader && !kinds.isEmpty && !kinds.contains { $0.definition.site.isNode }
    }
    self.drivers = drivers.filter { !waits($0) }
    waitingDrivers = drivers.filter(waits)
    isLeading = Atomic(isLeader)
    sites = drivers.flatMap { type(of: $0).kinds }.reduce(into: [:]) { $0[$1.definition.kind] = $1.definition.site }
    var byKind: [String: any Driver] = [:]
    for driver in drivers { for kind in type(of: driver).kinds { byKind[kind.definition.kind] = driver } }
    self.byKind = byKind
    core = ControlCore(
      kinds: drivers.flatMap { type(of: $0).kinds }, allKinds: store.kinds, isInCluster: membership.node != nil)
  }

  // MARK: Lifecycle

  /// Reads the declared and observed state, and reconciles from then on.
  ///
  /// - Parameter patience: after this time it returns and reads on, so that a large store does not keep clients waiting.
  ///   ``untilListed()`` then tells how that has ended.
  public func start(patience: Duration = .seconds(1)) async throws(StoreError) {
    hold(membership.initialHolds.withLock { $0 })
    // Subscribed before the first listing, so that nothing in between is missed.
    let reports = drivers.map { $0.reports() }
    work.append(Task { await begin(following: reports) })
    await firstListing.wait(atMost: patience) { $0 != .pending }
    if case .failed(let error) = firstListing.value { throw error }
  }

  /// Waits until the loop knows all resources.
  ///
  /// - Throws: why it never will.
  public nonisolated func untilListed() async throws {
    try await firstListing.wait { $0 != .pending }
    if case .failed(let error) = firstListing.value { throw error }
  }

  private func begin(following reports: [AsyncStream<NodeReport>]) async {
    let listing: (all: [Resource], revision: Int64)
    do { listing = try await stored() } catch { return firstListing.update { $0 = .failed(error) } }
    await prepare(listing.all)
    take(listed: listing.all)
    firstListing.update { $0 = .taken }
    guard !isStopping else { return }
    follow(reports, and: listing.revision)
    work.append(Task { [weak self] in await self?.sampleUsage() })
    guard !isLeading.load(ordering: .relaxed) else { return }
    work.append(Task { [weak self, membership] in if await membership.leadership() { await self?.lead() } })
  }

  /// Parses the specifications of a long list in parts. Nothing is planned before the whole list has been taken.
  private func prepare(_ all: [Resource]) async {
    for start in stride(from: Self.intakeMax, to: all.count, by: Self.intakeMax) where !isStopping {
      for resource in all[start - Self.intakeMax..<start] where isResponsible(for: resource) {
        step(.resource(resource))
      }
      await Task.yield()
    }
  }

  private func follow(_ reports: [AsyncStream<NodeReport>], and revision: Int64) {
    guard !isStopping else { return }
    for reports in reports {
      work.append(Task { [weak self] in for await report in reports { await self?.take(report) } })
    }
    let task = Task { [weak self] () -> Void in await self?.follow(from: revision) }
    following = task
    work.append(task)
  }

  /// Their resources and their drivers join in the same step, so that nothing of theirs is taken for undeclared work.
  private func lead() async {
    following?.cancel()
    await following?.value
    let reports = waitingDrivers.map { $0.reports() }
    repeat {
      guard let (all, revision) = try? await stored() else { continue }
      drivers += exchange(&waitingDrivers, with: [])
      isLeading.store(true, ordering: .relaxed)
      step(.driversAdded)
      take(listed: all)
      return follow(reports, and: revision)
    } while (try? await Task.sleep(for: .milliseconds(200))) != nil
  }

  nonisolated func isResponsible(for resource: Resource) -> Bool {
    let isLeading = isLeading.load(ordering: .relaxed)
    guard case .node(let needs) = sites[resource.kind] else { return isLeading }
    // Work on devices passes to a new leader at once. Until its label has followed, it would be taken for undeclared work.
    if membership.node != nil, resource.spec["device"] != nil, needs(resource).needsLeader { return isLeading }
    return membership.hosts(resource)
  }

  /// Stops making decisions, and waits for the commands in progress, so that nothing is created while workloads are
  /// being stopped. Long commands, such as a stop with a grace period, continue after a few seconds.
  public func stop() async {
    isStopping = true
    for task in work { task.cancel() }
    for timer in timers.values { timer.cancel() }
    timers = [:]
    for task in work { await task.value }
    work = []
    await commandCount.wait(atMost: .seconds(5)) { $0 == 0 }
  }

  // MARK: Events

  private func step(_ event: ControlCore.Event) {
    guard !isStopping else { return }
    for effect in core.step(event, at: .now()) { perform(effect) }
    stepCount.update { $0 &+= 1 }
    usage.rounds.wake()
  }

  /// - Returns: the revision from which to watch for changes.
  private func listResources() async throws(StoreError) -> Int64 {
    let (all, revision) = try await stored()
    take(listed: all)
    return revision
  }

  private func take(listed all: [Resource]) {
    step(.resourcesListed(all.filter(isResponsible)))
    for resource in all where resource.metadata.node != nil && !isResponsible(for: resource) {
      guard case .node(let needs) = sites[resource.kind], needs(resource).keepsData else { continue }
      step(.resourceRemoved(resource.key, uid: resource.metadata.uid))
    }
  }

  private func stored() async throws(StoreError) -> (all: [Resource], revision: Int64) {
    var all: [Resource] = []
    let revision = store.revision
    for kind in byKind.keys.sorted() { all += try await store.sharedList(kind: kind) }
    return (all, revision)
  }

  private func follow(from start: Int64) async {
    followedRevision.update { $0 = start }
    await store.follow(listedAt: start, logger: logger) {
      let revision = try await listResources()
      followedRevision.update { $0 = revision }
    } take: { changes in
      for change in changes { take(change) }
      if let revision = changes.last?.revision { followedRevision.update { $0 = revision } }
    }
  }

  /// On a worker, waits until the loop knows what the leader has removed from this node.
  private func waitForFirstSync() async {
    guard let firstSync = membership.firstSync else { return }
    try? await firstSync.wait()
    let revision = store.revision
    await followedRevision.wait(atMost: .seconds(5)) { $0 >= revision }
  }

  private func take(_ change: Change) {
    let resource = change.resource
    if change.type != .deleted, isResponsible(for: resource) { return step(.resource(resource)) }
    // It has not left this node: a daemon that catches up passes through the time before it was placed.
    if change.type != .deleted, resource.metadata.node == nil, sites[resource.kind]?.isNode == true { return }
    if change.type == .deleted { records.forget(resource.key) }
    step(.resourceRemoved(resource.key, uid: resource.metadata.uid))
  }

  private func take(_ report: NodeReport) {
    switch report {
    case .observed(let observation): step(.observed(observation))
    case .vanished(let workload): step(.vanished(workload))
    case .values(let key, let digests): step(.values(key, digests))
    case .stale: step(.nodeStale)
    }
  }

  /// Restarts a workload, if its kind can do that.
  public func restart(_ workload: WorkloadID) async {
    if (try? await untilListed()) != nil { step(.restartRequested(workload)) }
  }

  /// Waits until the loop has these digests of a secret or config, or until the time is over.
  public func waitForValues(_ digests: ValueDigests, of key: ResourceKey, atMost time: Duration) async {
    let deadline = ContinuousClock.now + time
    while core.values[key] != digests {
      let seen = stepCount.value
      guard await stepCount.wait(atMost: deadline - .now, until: { $0 != seen }) else { return }
    }
  }

  /// Keeps resources from running, also those that arrive later, until ``release(_:)``.
  public func hold(_ holds: [WorkloadID: Hold]) { step(.held(holds)) }
  public func release(_ workloads: [WorkloadID]) { step(.released(workloads)) }

  /// Whether the loop knows of a held resource, and has nothing left to do for it.
  public func isAtRest(_ workload: WorkloadID) -> Bool {
    core.entries[workload].map { $0.resource != nil && $0.isAtRest } ?? false
  }

  /// - Returns: whether ``isAtRest(_:)`` has held within that time.
  @discardableResult
  public func untilAtRest(_ workload: WorkloadID, atMost time: Duration) async throws -> Bool {
    let deadline = ContinuousClock.now + time
    while !isAtRest(workload) {
      let seen = stepCount.value
      guard await stepCount.wait(atMost: deadline - .now, until: { $0 != seen }) else {
        try Task.checkCancellation()
        return false
      }
    }
    return true
  }

  // MARK: Effects

  private func perform(_ effect: ControlCore.Effect) {
    switch effect {
    case .command(let command): if starts.begin(command) { carryOut(command) }
    case .listNode(let number):
      Task {
        // Nothing is planned before the first answer.
        if number == 1 { await waitForFirstSync() }
        step(.nodeListed(number, await listNode()))
        if number == 1 { await finishRemovals() }
      }
    case .writeStatus(let key, let uid, let status):
      Task { step(.statusWritten(uid, await write(status, key, uid))) }
    case .removeFinalizer(let key, let uid, let finalizer):
      Task {
        let isDone: Bool
        do throws(StoreError) {
          _ = try await store.removeFinalizer(key, finalizer, uid: uid)
          isDone = true
        } catch {
          isDone = error.meansGone
          if !isDone { logger.error("cannot remove finalizer", ["resource": .init(key), "error": .init(error)]) }
        }
        step(.finalizerRemoved(uid, isDone: isDone))
      }
    case .markDeletion(let key, let uid):
      Task {
        do throws(StoreError) {
          _ = try await store.delete(key, uid: uid)
          step(.deletionMarked(uid, isDone: true))
        } catch {
          if !error.meansGone {
            logger.error("cannot delete resource", ["resource": .init(key), "error": .init(error)])
          }
          step(.deletionMarked(uid, isDone: error.meansGone))
        }
      }
    case .setTimer(let key, let time): set(key, time)
    case .record(let record): keep(record)
    }
  }

  /// What was deleted or taken from this node may still have its data here, if no daemon ran then or it ended too soon.
  private func finishRemovals() async {
    let orphans = core.entries.filter { $0.value.resource == nil && $0.value.observation is any DataObservation }
    guard !orphans.isEmpty else { return }
    do {
      for (uid, resource) in try await store.lastRemovals(of: Set(orphans.keys))
      where core.entries[uid]?.resource == nil {
        // A deletion that this node has finished leaves only data that was missing then. That is kept.
        if !resource.isDeleting {
          step(.resourceRemoved(resource.key, uid: uid))
        } else if resource.hasUnfinishedDeletion, membership.hosts(resource) {
          step(.deletionMissed(resource))
        }
      }
    } catch { logger.warning("cannot read the log of changes; unknown data is kept", ["error": .init(error)]) }
  }

  private func listNode() async -> Result<[any WorkloadObservation], NodeFailure> {
    var all: [any WorkloadObservation] = []
    for driver in drivers {
      switch await driver.list() {
      case .success(let observations): all += observations
      case .failure(let failure):
        logger.error(
          "cannot list workloads", ["kinds": .string(kinds(of: driver)), "error": .string(failure.message)])
        return .failure(failure)
      }
    }
    return .success(all)
  }

  private func kinds(of driver: any Driver) -> String {
    type(of: driver).kinds.map(\.definition.kind).joined(separator: ", ")
  }

  private func carryOut(_ command: any NodeCommand) {
    commandCount.update { $0 += 1 }
    Task {
      defer { commandCount.update { $0 -= 1 } }
      var result: Result<(any WorkloadObservation)?, NodeFailure>? = await saveData(before: command).map {
        .failure($0)
      }
      for driver in drivers where result == nil { result = await driver.take(command) }
      step(
        .commandFinished(
          command.workload,
          result ?? .failure(NodeFailure(.node, code: "NoDriver", message: "no driver handles \(command.name)"))))
      if let next = starts.finish(command), !isStopping { carryOut(next) }
    }
  }

  /// - Returns: why the command must not be carried out.
  private func saveData(before command: any NodeCommand) async -> NodeFailure? {
    guard command.isRemoval, let resource = core.entries[command.workload]?.deletion else { return nil }
    do {
      if try await trash?.take(resource) == true { hold([command.workload: .trash]) }
      return nil
    } catch {
      let cause = (error as? APIError)?.message ?? "\(error)"
      return NodeFailure(
        .node, code: "NotTrashed", message: "its data cannot be moved to the trash: \(cause); --purge erases it")
    }
  }

  private func write(
    _ status: JSON, _ key: ResourceKey, _ uid: WorkloadID
  ) async -> ControlCore.StatusWrite {
    do throws(StoreError) {
      // It may have been placed elsewhere in the meantime, or be so before the write arrives.
      let stored = membership.node == nil ? nil : try await store.find(key)
      if let stored, !isResponsible(for: stored) { return .gone }
      let resource = try await store.updateStatus(key, uid: uid, expected: stored?.metadata.revision, status: status)
      return .written(revision: resource.metadata.revision)
    } catch {
      if error.meansGone { return .gone }
      if case .conflict = error { return .overtaken }
      logger.error("cannot write status", ["resource": .init(key), "error": .init(error)])
      return .failed(error.description)
    }
  }

  private func set(_ key: ControlCore.TimerKey, _ time: Timestamp?) {
    timers[key]?.cancel()
    timers[key] = nil
    guard let time else { return }
    timers[key] = Task { [weak self] in
      guard (try? await Task.sleep(long: max(.zero, time - .now()))) != nil else { return }
      await self?.fire(key)
    }
  }

  private func fire(_ key: ControlCore.TimerKey) {
    guard !Task.isCancelled else { return }
    timers[key] = nil
    step(.timer(key))
  }

  /// Logs an event, and keeps it among those of its resource.
  public func keep(_ record: EventRecord) {
    logger.log(
      record.isWarning ? .warning : .info, "\(record.reason): \(record.message)",
      ["resource": record.key.map { .init($0) } ?? "none", "workload": .string(record.workload)])
    records.add(record)
  }

  /// Recent events of a resource, oldest first.
  public func events(of key: ResourceKey) async -> [EventRecord] { await events(owner: key.owner, of: key) }

  /// Recent events on all nodes, oldest first.
  ///
  /// - Parameter key: `nil`: of all resources of the owner.
  public func events(owner: String, of key: ResourceKey? = nil) async -> [EventRecord] {
    let others = await membership.others?.events(owner: owner, of: key) ?? []
    return (localEvents(owner: owner, of: key) + others).sorted { $0.at < $1.at }
  }

  public func localEvents(owner: String, of key: ResourceKey?) -> [EventRecord] {
    key.map { records[$0] } ?? records.all(of: owner)
  }

  /// The workload that contains another one, or would contain it.
  public func host(of workload: WorkloadID) async -> WorkloadID? {
    guard (try? await untilListed()) != nil else { return nil }
    return core.entries[workload]?.observation?.host ?? core.entries[workload]?.parentKey.flatMap { core.uids[$0] }
  }
}

extension StoreError {
  /// Whether the error means that the resource no longer exists.
  fileprivate var meansGone: Bool {
    switch self {
    case .notFound, .replaced: true
    default: false
    }
  }
}
