import Async
import JSON
import Model

/// The reconciliation loop of one node as a value: events go in, effects come out. No I/O, clock or randomness.
///
/// The loop does not know any kinds. Per resource it keeps the declared state, the observed state and the kind's core;
/// after every event it plans again for the affected resources. It handles what all kinds need: one command at a time
/// per resource, backoff after failures, few but complete status writes, finalizers, and removal of workloads that
/// nobody declares. Their data it keeps, unless the store has recorded their deletion.
public struct ControlCore: Sendable {
  /// A status that is about to change anyway is written only if it lasts this long.
  public static let transientDelay = Duration.milliseconds(250)
  /// Maximum delay of counters in a stored status.
  public static let counterDelay = Duration.seconds(1)
  /// Plans in one step. The rest follows in further steps, so that commands and clients need not wait for all.
  static let plansPerStepMax = 1000

  public enum Event: Sendable {
    /// A resource as it is stored now.
    case resource(Resource)
    /// The store has recorded that it is deleted, or belongs to another node.
    case resourceRemoved(ResourceKey, uid: String)
    /// The store has removed this deleted resource without waiting for this node.
    case deletionMissed(Resource)
    /// All resources of the handled kinds.
    case resourcesListed([Resource])
    case observed(any WorkloadObservation)
    case vanished(WorkloadID)
    /// The values of a resource that workloads may refer to; `nil`: it is gone.
    case values(ResourceKey, ValueDigests?)
    case restartRequested(WorkloadID)
    /// Also for resources that are not known yet.
    case held([WorkloadID: Hold])
    case released([WorkloadID])
    /// Reports of the node may have been missed.
    case nodeStale
    /// Further drivers take part from now on: nothing is decided until they have been asked.
    case driversAdded
    /// The answer to ``Effect/listNode(_:)``.
    case nodeListed(Int, Result<[any WorkloadObservation], NodeFailure>)
    /// With the observed state of the workload after the command.
    case commandFinished(WorkloadID, Result<(any WorkloadObservation)?, NodeFailure>)
    case statusWritten(WorkloadID, StatusWrite)
    case finalizerRemoved(WorkloadID, isDone: Bool)
    case deletionMarked(WorkloadID, isDone: Bool)
    case timer(TimerKey)
  }

  public enum StatusWrite: Sendable, Equatable {
    case written(revision: Int64)
    /// No resource with that uid is stored any more.
    case gone
    /// Another write came first; the status is planned again.
    case overtaken
    case failed(String)
  }

  public enum TimerKey: Sendable, Hashable {
    case workload(WorkloadID)
    case node
    /// Resources are left to plan.
    case plans
  }

  public enum Effect: Sendable {
    /// Answered by `commandFinished`.
    case command(any NodeCommand)
    /// Answered by `nodeListed` with the same number.
    case listNode(Int)
    /// Answered by `statusWritten`.
    case writeStatus(ResourceKey, uid: WorkloadID, JSON)
    /// Answered by `finalizerRemoved`.
    case removeFinalizer(ResourceKey, uid: WorkloadID, String)
    /// Deletes a resource whose parent is being deleted, or whose core asks for it. Answered by `deletionMarked`.
    case markDeletion(ResourceKey, uid: WorkloadID)
    /// Replaces an earlier timer of that key; `nil` cancels it.
    case setTimer(TimerKey, Timestamp?)
    case record(EventRecord)
  }

  var entries: [WorkloadID: Entry] = [:]
  var uids: [ResourceKey: WorkloadID] = [:]
  var children: [ResourceKey: Set<WorkloadID>] = [:]
  private var ports = PortClaims()
  private(set) var values: [ResourceKey: ValueDigests] = [:]
  /// Workloads by the resources that they refer to.
  private var referrers: [ResourceKey: Set<WorkloadID>] = [:]
  private var holds: [WorkloadID: Hold] = [:]
  /// Released resources whose data may have changed, with the listing that will tell.
  private var unlisted: [WorkloadID: Int] = [:]
  private var queue = DirtyQueue()
  private var isPlanningLater = false
  private var areResourcesKnown = false
  private var isNodeKnown = false
  private var firstCompleteListing = 0
  private var listing = NodeListing()
  private let kinds: [String: ControlledKind]
  private let allKinds: KindRegistry
  /// Workloads by the workload that contains them.
  private var guests: [WorkloadID: Set<WorkloadID>] = [:]
  private let isInCluster: Bool

  /// - Parameter allKinds: the kinds of the daemon, including those that this loop does not control.
  public init(kinds: [ControlledKind], allKinds: KindRegistry? = nil, isInCluster: Bool = false) {
    self.allKinds = allKinds ?? KindRegistry(kinds.map(\.definition))
    self.isInCluster = isInCluster
    self.kinds = Dictionary(uniqueKeysWithValues: kinds.map { ($0.definition.kind, $0) })
  }

  /// Number of resources that wait for a command, a write or a timer.
  public var busyCount: Int { entries.values.count { $0.inFlight != nil || $0.writing != nil || $0.isFinalizing } }

  public mutating func step(_ event: Event, at now: Timestamp) -> [Effect] {
    var effects: [Effect] = []
    take(event, now, &effects)
    guard areResourcesKnown, isNodeKnown else { return effects }
    guard !isPlanningLater else { return effects }
    for _ in 0..<Self.plansPerStepMax {
      guard let uid = queue.pop() else { return effects }
      plan(uid, now, &effects)
    }
    isPlanningLater = true
    return effects + [.setTimer(.plans, Timestamp(milliseconds: 0))]
  }

  // MARK: Events

  private mutating func take(_ event: Event, _ now: Timestamp, _ effects: inout [Effect]) {
    switch event {
    case .resource(let resource): takeResource(resource, now)
    case .resourceRemoved(let key, let uid):
      guard kinds[key.kind] != nil else { return }
      forgetResource(key, uid)
      entries[uid, default: Entry()].orphanhood = .dismissed
      queue.push(uid)
    case .deletionMissed(let resource):
      entries[resource.metadata.uid]?.forgotten = resource
      take(.resourceRemoved(resource.key, uid: resource.metadata.uid), now, &effects)
    case .resourcesListed(let resources):
      areResourcesKnown = true
      let listed = Set(resources.map(\.metadata.uid))
      for (key, uid) in uids.sorted(by: { $0.key < $1.key }) where !listed.contains(uid) { forgetResource(key, uid) }
      for resource in resources { takeResource(resource, now) }
      for uid in entries.keys.sorted() { queue.push(uid) }
      if !isNodeKnown, listing.number == 0 { requestListing(&effects) }
    case .observed(let observation): takeObservation(observation.workload, observation)
    case .vanished(let uid): takeVanishing(uid, &effects)
    case .values(let key, let digests):
      values[key] = digests
      for uid in (referrers[key] ?? []).sorted() {
        entries[uid]?.clearFailure()
        queue.push(uid)
      }
    case .restartRequested(let uid):
      entries[uid]?.core?.restart()
      queue.push(uid)
    case .held(let new):
      for (uid, hold) in new.sorted(by: { $0.key < $1.key }) {
        holds[uid] = hold
        entries[uid]?.isAtRest = false
        entries[uid]?.clearFailure()
        queue.push(uid)
      }
    case .released(let uids): release(uids, &effects)
    case .nodeStale:
      // The result of a command in progress overrides the listing, but may be older than what was missed.
      for uid in entries.filter({ $0.value.inFlight != nil }).keys { entries[uid]?.touchedBy = -1 }
      requestListing(&effects)
    case .driversAdded:
      (isNodeKnown, firstCompleteListing) = (false, listing.number + 1)
      requestListing(&effects)
    case .nodeListed(let number, let result): takeListing(number, result, now, &effects)
    case .commandFinished(let uid, let result): takeResult(uid, result, now, &effects)
    case .statusWritten(let uid, let write): takeStatusWrite(uid, write, now)
    case .finalizerRemoved(let uid, let isDone):
      guard entries[uid] != nil else { return }
      entries[uid]?.isFinalizing = false
      if isDone {
        entries[uid]?.isFinalized = true
      } else {
        entries[uid]?.writeRetryAt = now + Entry.writeRetryDelay
      }
      queue.push(uid)
    case .deletionMarked(let uid, let isDone):
      guard !isDone, entries[uid] != nil else { return }
      entries[uid]?.isDeletionMarked = false
      entries[uid]?.writeRetryAt = now + Entry.writeRetryDelay
      queue.push(uid)
    case .timer(.workload(let uid)):
      entries[uid]?.timerAt = nil
      queue.push(uid)
    case .timer(.plans): isPlanningLater = false
    case .timer(.node):
      listing.retryAt = nil
      requestListing(&effects)
    }
  }

  private mutating func takeResource(_ resource: Resource, _ now: Timestamp) {
    guard let kind = kinds[resource.kind] else { return }
    let (uid, key) = (resource.metadata.uid, resource.key)
    if let earlier = uids[key], earlier != uid {
      guard resource.metadata.revision >= entries[earlier]?.resource?.metadata.revision ?? 0 else { return }
      forgetResource(key, earlier)
    }
    uids[key] = uid
    var entry = entries[uid] ?? Entry()
    guard resource.metadata.revision >= entry.resource?.metadata.revision ?? 0 else { return }
    let isChanged = entry.resource?.metadata.generation != resource.metadata.generation
    defer {
      // The ports of a pod are those of the nodes of its replicas, which need not be this one.
      if isChanged, let claims = entries[uid]?.core?.portClaims(at: now), !isInCluster || kind.definition.site.isNode {
        claimPorts(claims, uid)
      }
      if isChanged { refer(to: entries[uid]?.core?.references ?? [], uid) }
    }
    if entry.core == nil {
      entry.core = kind.makeCore?(resource)
      entry.counters = kind.counters
      entry.dataLocation = kind.listsData ? DataLocation(reportedBy: resource) : nil
      entry.orphanhood = .unknown
      entry.parentKey = kind.definition.container(of: key)
      if let parent = entry.parentKey { children[parent, default: []].insert(uid) }
    } else if isChanged {
      entry.core?.update(resource)
      entry.clearFailure()
    }
    if resource.metadata.revision >= entry.storedRevision { entry.storedStatus = resource.status }
    entry.resource = resource
    entries[uid] = entry
    queue.push(uid)
  }

  /// What remains of it on the node becomes an orphan.
  private mutating func forgetResource(_ key: ResourceKey, _ uid: WorkloadID) {
    guard uids[key] == uid else { return }
    uids[key] = nil
    if let parent = entries[uid]?.parentKey {
      children[parent]?.remove(uid)
      if children[parent]?.isEmpty == true { children[parent] = nil }
      pushParent(parent)
    }
    for child in (children[key] ?? []).sorted() { queue.push(child) }
    claimPorts([], uid)
    refer(to: [], uid)
    entries[uid]?.forgetResource()
    queue.push(uid)
  }

  /// They continue from their statuses, as after a restart of the daemon.
  private mutating func release(_ released: [WorkloadID], _ effects: inout [Effect]) {
    for uid in released {
      guard let hold = holds.removeValue(forKey: uid), let entry = entries[uid], var resource = entry.resource else {
        continue
      }
      resource.status = entry.writing ?? entry.storedStatus
      entries[uid]?.core = kinds[resource.kind]?.makeCore?(resource)
      entries[uid]?.isAtRest = false
      if !hold.removesWork { unlisted[uid] = listing.number + 1 }
      queue.push(uid)
    }
    if !unlisted.isEmpty { requestListing(&effects) }
  }

  private mutating func refer(to keys: [ResourceKey], _ uid: WorkloadID) {
    for key in entries[uid]?.references ?? [] {
      referrers[key]?.remove(uid)
      if referrers[key]?.isEmpty == true { referrers[key] = nil }
    }
    for key in keys { referrers[key, default: []].insert(uid) }
    entries[uid]?.references = keys
  }

  private mutating func claimPorts(_ claims: [PortClaim], _ uid: WorkloadID) {
    for other in ports.set(claims, of: uid) { queue.push(other) }
  }

  private mutating func takeObservation(_ uid: WorkloadID, _ observation: (any WorkloadObservation)?) {
    entries[uid, default: Entry()].touchedBy = listing.number
    observe(uid, observation)
  }

  /// The report may be about an earlier workload with that uid, which was removed to be recreated, and it has no
  /// timestamp. So it only triggers a new listing.
  private mutating func takeVanishing(_ uid: WorkloadID, _ effects: inout [Effect]) {
    guard let entry = entries[uid], entry.observation != nil, entry.inFlight?.isRemoval != true else { return }
    requestListing(&effects)
  }

  private mutating func observe(_ uid: WorkloadID, _ observation: (any WorkloadObservation)?) {
    let before = entries[uid]?.observation
    entries[uid, default: Entry()].observe(observation)
    queue.push(uid)
    let now = entries[uid]?.observation
    if before?.host != now?.host {
      if let host = before?.host {
        guests[host]?.remove(uid)
        if guests[host]?.isEmpty == true { guests[host] = nil }
      }
      if let host = now?.host { guests[host, default: []].insert(uid) }
    }
    guard before != nil, now == nil else { return }
    // Workloads inside it cannot outlive it.
    for guest in (guests[uid] ?? []).sorted() {
      if entries[guest]?.observation?.isRunning == true { observe(guest, nil) } else { queue.push(guest) }
    }
  }

  private mutating func takeResult(
    _ uid: WorkloadID, _ result: Result<(any WorkloadObservation)?, NodeFailure>, _ now: Timestamp,
    _ effects: inout [Effect]
  ) {
    guard let command = entries[uid]?.inFlight else { return }
    entries[uid]?.inFlight = nil
    let mayBeStale = entries[uid]?.touchedBy == -1
    entries[uid]?.touchedBy = listing.number
    if mayBeStale { requestListing(&effects) }
    switch result {
    case .success(let observation):
      entries[uid]?.clearFailure()
      if entries[uid]?.resource == nil, entries[uid]?.issuedFor == nil, entries[uid]?.orphanhood == .unknown {
        entries[uid]?.orphanhood = .halted
      }
      observe(uid, observation)
    case .failure(let failure)
    where failure.kind == .workload && entries[uid]?.core?.runFailed(failure, at: now) == true:
      entries[uid]?.clearFailure()
    case .failure(let failure):
      entries[uid]?.noteFailure(failure, of: command, uid, at: now)
      effects.append(.record(EventRecord(entries[uid], uid, command, failure, at: now)))
      if failure.kind == .conflict {
        requestListing(&effects)
      } else if entries[uid]?.issuedFor != entries[uid]?.resource?.metadata.generation {
        // It says nothing about the specification that has replaced the command's.
        entries[uid]?.clearFailure()
      }
    }
    queue.push(uid)
  }

  private mutating func takeStatusWrite(_ uid: WorkloadID, _ write: StatusWrite, _ now: Timestamp) {
    guard let status = entries[uid]?.writing else { return }
    entries[uid]?.writing = nil
    switch write {
    case .written(let revision):
      entries[uid]?.storedStatus = status
      entries[uid]?.storedRevision = revision
      entries[uid]?.writeRetryAt = nil
    case .gone, .overtaken: break
    case .failed: entries[uid]?.writeRetryAt = now + Entry.writeRetryDelay
    }
    queue.push(uid)
  }

  // MARK: Listing of the node

  private mutating func requestListing(_ effects: inout [Effect]) {
    guard let number = listing.request() else { return }
    effects.append(.listNode(number))
  }

  private mutating func takeListing(
    _ number: Int, _ result: Result<[any WorkloadObservation], NodeFailure>, _ now: Timestamp, _ effects: inout [Effect]
  ) {
    guard let isAgain = listing.finish(number) else { return }
    switch result {
    case .failure:
      let retryAt = now + listing.noteFailure()
      effects.append(.setTimer(.node, retryAt))
    case .success(let observations):
      isNodeKnown = number >= firstCompleteListing
      listing.noteSuccess()
      let listed = Dictionary(observations.map { ($0.workload, $0) }) { first, _ in first }
      for uid in listed.keys where entries[uid] == nil { entries[uid] = Entry() }
      for uid in entries.keys.sorted() {
        // Reports and commands since the listing was requested are newer than its answer.
        guard let entry = entries[uid], entry.touchedBy < number, entry.inFlight == nil else { continue }
        observe(uid, listed[uid])
      }
      for uid in unlisted.filter({ $0.value <= number }).keys.sorted() {
        unlisted[uid] = nil
        queue.push(uid)
      }
      if isAgain { requestListing(&effects) }
    }
  }

  // MARK: Plans

  /// Returns the outermost resource that this one is part of, or its own key.
  private func workload(of key: ResourceKey) -> ResourceKey {
    let ancestors = allKinds.ancestors(of: key) { key in uids[key].flatMap { entries[$0]?.resource } }
    return ancestors.last ?? key
  }

  private mutating func plan(_ uid: WorkloadID, _ now: Timestamp, _ effects: inout [Effect]) {
    assert(areResourcesKnown && isNodeKnown, "nothing is planned before both the store and the node are listed")
    guard var entry = entries[uid] else { return }
    assert(entry.core == nil || entry.resource != nil, "an orphan has no core")
    assert(entry.touchedBy <= listing.number, "a workload refers only to listings that have been requested")
    guard let resource = entry.resource, var core = entry.core else {
      return planOrphan(uid, entry, now, &effects)
    }
    assert(resource.metadata.uid == uid && uids[resource.key] == uid, "a resource is indexed by its key and its uid")
    assert(children[resource.key]?.isEmpty != true, "an empty set of children would block the parent's release")
    guard unlisted[uid] == nil else { return }
    let before = entry.summary
    let view = WorkloadView(
      resource: resource, now: now, observation: entry.observation, inFlight: entry.inFlight,
      failure: entry.shownFailure,
      parent: entry.parentKey.flatMap { uids[$0] }.flatMap { entries[$0]?.summary },
      children: (children[resource.key] ?? []).compactMap { entries[$0]?.summary },
      portHolder: ports.holder(before: uid).map { holder in
        PortHolder(port: holder.port, key: holder.group ?? entries[holder.workload]?.resource?.key)
      }, values: entry.references.reduce(into: [:]) { $0[$1] = values[$1] },
      workload: entry.references.isEmpty ? nil : workload(of: resource.key))
    var plan: Plan
    if let hold = holds[uid], hold.delaysDeletion || !resource.isDeleting {
      plan = entry.plan(view, under: hold)
    } else {
      plan = kinds[resource.kind].flatMap { entry.planForMissingData(view, $0) } ?? core.plan(view)
      if let location = entry.dataLocation { plan.status[DataLocation.statusField] = location.json }
      entry.core = core
      entry.summary = core.summary
    }
    if let (reason, message) = plan.warning {
      effects.append(
        .record(
          EventRecord(at: now, key: resource.key, workload: uid, isWarning: true, reason: reason, message: message)))
    }
    var wakes = [plan.wakeAt]
    if let command = plan.command {
      wakes.append(entry.issue(command, listing.number, now, &effects))
    } else if entry.inFlight == nil {
      entry.clearFailure()
    }
    // Children are deleted with their parent, even if the client that deleted it was interrupted.
    if view.parent?.isDeleting == true || plan.wantsDeletion {
      wakes.append(entry.markDeletion(resource, uid, now, &effects))
    }
    if plan.isReleased, entry.inFlight == nil, children[resource.key] == nil {
      wakes.append(entry.release(resource, uid, now, &effects))
    } else if !entry.isFinalizing, !entry.isFinalized {
      wakes.append(entry.publish(plan, resource, uid, now, &effects))
    }
    assert(!entry.isFinalizing || entry.writing == nil, "no status is written while the finalizer is being removed")
    assert(!entry.isFinalizing || !entry.isFinalized, "the finalizer is removed only once")
    entry.setTimer(uid, wakes.compactMap { $0 }.min(), &effects)
    entries[uid] = entry
    if before != entry.summary {
      if let parent = entry.parentKey { pushParent(parent) }
      for child in (children[resource.key] ?? []).sorted() { queue.push(child) }
    }
  }

  private mutating func planOrphan(
    _ uid: WorkloadID, _ orphan: Entry, _ now: Timestamp, _ effects: inout [Effect]
  ) {
    var entry = orphan
    guard entry.inFlight == nil else { return }
    guard let observation = entry.observation else {
      entry.setTimer(uid, nil, &effects)
      entries[uid] = nil
      return
    }
    // Removed together with its host if that is removed as well.
    let host = observation.host.flatMap { entries[$0] }
    let goesWithHost = host.map { $0.resource == nil && $0.observation != nil } ?? false
    var command = goesWithHost ? nil : observation.removal
    if let data = observation as? any DataObservation, entry.orphanhood != .dismissed {
      command = entry.orphanhood == .halted ? nil : data.halting
    }
    let wake = command.flatMap { entry.issue($0, listing.number, now, &effects) }
    entry.setTimer(uid, wake, &effects)
    entries[uid] = entry
  }

  private mutating func pushParent(_ key: ResourceKey) {
    if let uid = uids[key] { queue.push(uid) }
  }
}

/// Resources to plan again, without duplicates, in the order in which they were added.
private struct DirtyQueue: Sendable {
  private var order: [WorkloadID] = []
  private var next = 0
  private var members: Set<WorkloadID> = []

  mutating func push(_ uid: WorkloadID) {
    if members.insert(uid).inserted { order.append(uid) }
  }

  mutating func pop() -> WorkloadID? {
    assert(members.count == order.count - next, "each waiting resource is queued exactly once")
    guard next < order.count else {
      order.removeAll(keepingCapacity: true)
      next = 0
      return nil
    }
    defer { next += 1 }
    members.remove(order[next])
    return order[next]
  }
}

/// Listings are requested one at a time and numbered, so that an answer can be compared with later events.
private struct NodeListing: Sendable {
  /// The number of the last request; 0 before the first.
  private(set) var number = 0
  private var isAsked = false
  private var isWantedAgain = false
  private var failures = 0
  var retryAt: Timestamp?

  mutating func request() -> Int? {
    guard !isAsked else {
      isWantedAgain = true
      return nil
    }
    number += 1
    isAsked = true
    isWantedAgain = false
    return number
  }

  /// - Returns: whether to request another listing; `nil` for an answer that nothing waits for.
  mutating func finish(_ answered: Int) -> Bool? {
    guard isAsked, answered == number else { return nil }
    isAsked = false
    return isWantedAgain
  }

  mutating func noteFailure() -> Duration {
    failures += 1
    return Backoff.nodeCommand.spreadDelay(failures: failures, workload: "node")
  }

  mutating func noteSuccess() { failures = 0 }
}
